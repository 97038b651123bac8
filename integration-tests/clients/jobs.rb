# ruby jobs.rb PORT OTHER_PORT JOBS: prints Sidekiq's jobs per second, for benchmarks/job_queues.py.
require "sidekiq"

Redis.silence_deprecations = true

class Count
  include Sidekiq::Job

  DONE = Hash.new(0)
  LOCK = Mutex.new

  # Only the last job of a run uses the server.
  def perform(run, jobs)
    Sidekiq.redis { |redis| redis.rpush(run, "done") } if LOCK.synchronize { DONE[run] += 1 } == jobs
  end
end

def seconds_for(run, jobs)
  started = Time.now
  jobs.times { Count.perform_async(run, jobs) }
  Sidekiq.redis { |redis| redis.blpop(run, timeout: 120) } or abort "the jobs did not complete"
  Time.now - started
end

unless Sidekiq.server?
  port, other_port, jobs = ARGV.map { |word| Integer(word) }
  Sidekiq.redis = {url: "redis://127.0.0.1:#{port}/0"}
  environment = {"REDIS_URL" => "redis://127.0.0.1:#{other_port}/0"}
  server = spawn(environment, "sidekiq", "-r", File.expand_path(__FILE__), "-c", "10", "-t", "1", out: File::NULL)
  begin
    seconds_for("started", 1)
    puts jobs / seconds_for("measured", jobs)
  ensure
    Process.kill("TERM", server)
    Process.wait(server)
  end
end

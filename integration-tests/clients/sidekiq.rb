# ruby sidekiq.rb PORT OTHER_PORT: a Framework of FrameworksIT, with Debian's Sidekiq.
#
# Jobs wait in their queue, or among the scheduled ones, until a server is started for them.
require "sidekiq"
require "sidekiq/api"

Redis.silence_deprecations = true
PATIENCE_S = 60

class Echo
  include Sidekiq::Job

  def perform(ticket, text)
    Sidekiq.redis { |redis| redis.rpush("echo:#{ticket}", text) }
  end
end

def url(port) = "redis://127.0.0.1:#{port}/0"

def leave(text)
  ticket = Echo.perform_async(text, text)
  Echo.perform_in(0.01, text, text)
  ticket && text
end

# A server that is in the process set has completed a heartbeat, which is a transaction on several keys.
def fetch(ticket)
  server = spawn({"REDIS_URL" => url(ARGV[1])}, "sidekiq", "-r", File.expand_path(__FILE__), "-t", "1", out: File::NULL)
  await("a heartbeat") { Sidekiq::ProcessSet.new.any? { |process| process["pid"] == server } }
  Sidekiq::Scheduled::Enq.new.enqueue_jobs
  await("both jobs") { Sidekiq.redis { |redis| redis.llen("echo:#{ticket}") } == 2 }
  raise "jobs have failed" unless Sidekiq::Stats.new.failed.zero?
  Sidekiq.redis { |redis| redis.lrange("echo:#{ticket}", 0, -1) }.uniq.join
ensure
  Process.kill("TERM", server)
  Process.wait(server)
end

def await(what)
  deadline = Time.now + PATIENCE_S
  until yield
    raise "waited in vain for #{what}" if Time.now > deadline
    sleep 0.05
  end
end

unless Sidekiq.server?
  require "sidekiq/scheduled"
  Sidekiq.logger = Sidekiq::Logger.new($stderr, level: :warn)
  Sidekiq.redis = {url: url(ARGV[0])}
  $stdout.sync = true
  $stdin.each_line(chomp: true) do |line|
    id, method, *words = line.split("\t")
    puts "#{id}\tvalue\t#{send(method, *words)}"
  rescue => error
    puts "#{id}\terror\t#{error.class}: #{error.message.split.join(" ")}"
  end
end

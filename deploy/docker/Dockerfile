# A Trivet node, built from source; the context is the repository's root. docs/operate/docker.md
# Works with BuildKit and with the classic builder.

# JDK 25 and Maven, on a Linux with glibc.
ARG BUILD_BASE=maven:3.10-eclipse-temurin-25
# Any Linux with glibc, libstdc++ and bash.
ARG BASE=debian:stable-slim

FROM ${BUILD_BASE} AS build
COPY . /src
# -Dquick skips the linters, and -Ptrained builds the tree of the tar.gz and the .deb all the same.
# A clone on Windows may have given the launcher CRLF line ends.
RUN cd /src && sed -i 's/\r$//' kv && mvn -B -ntp -Dquick -DskipTests -Ptrained -pl deploy/packages -am package

FROM ${BASE}

# redis-cli is for the user, and for health checks that were written for the redis image.
RUN if ! command -v redis-cli && command -v apt-get; then \
      apt-get update && apt-get install -y --no-install-recommends redis-tools && rm -rf /var/lib/apt/lists/*; \
    fi

COPY --from=build /src/deploy/packages/target/trivet /opt/trivet
COPY deploy/docker/kv.conf /etc/trivet/
COPY deploy/docker/bin /usr/local/bin

ENV PATH=/opt/trivet:$PATH
# A node that its cluster has removed must not exit, or a restart policy starts it again for ever.
ENV KV_IDLE_IF_REMOVED=yes

# The modes must not depend on the clone's umask. With AOTMode=on kv fails unless its class cache is valid.
RUN chmod 644 /etc/trivet/kv.conf && cd /usr/local/bin && chmod 755 . docker-entrypoint.sh redis-server && \
    ln -sf redis-server valkey-server && \
    mkdir -m 700 /data /backups && chown 10001:10001 /data /backups && \
    KV_JAVA_OPTS=-XX:AOTMode=on kv --version

# "no" admits all clients without a password, as the redis image does. Test frameworks rely on that.
ARG PROTECTED_MODE=yes
RUN echo "protected-mode $PROTECTED_MODE" >>/etc/trivet/kv.conf

USER 10001:10001
# No WORKDIR: a configuration without dir uses ./data, which must be this volume.
VOLUME /data
EXPOSE 6379
# /ready needs no password.
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s \
  CMD ["bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/9379 && printf 'GET /ready HTTP/1.0\\r\\n\\r\\n' >&3 && grep -q '^HTTP/1.. 200' <&3"]

# Each script replaces itself by the next, so the server gets the signals.
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["server", "/etc/trivet/kv.conf"]

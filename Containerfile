# kp2pcm with Pacemaker's tools, which `kp2pcm verify` needs. `npm run package` makes what it installs.
FROM debian:trixie-slim
RUN --mount=type=bind,source=packages,target=/packages \
    apt-get update && \
    apt-get install -y --no-install-recommends pacemaker-cli-utils \
      /packages/kp2pcm_*_$(dpkg --print-architecture).deb && \
    rm -rf /var/lib/apt/lists/*
WORKDIR /work
ENTRYPOINT ["kp2pcm"]

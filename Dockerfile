# Compiles the placement driver and its command line (vectron-pd) to native programs, and adds the simulator. The image runs
# without privileges.
FROM mcr.microsoft.com/dotnet/sdk:10.0-noble-aot AS build
WORKDIR /source
COPY global.json Directory.Build.props Directory.Packages.props .editorconfig ./
COPY .ci/native .ci/
COPY protos protos
COPY src src
# Optional: the commit that -version prints.
ARG SourceRevisionId
# Optional: "true" makes warnings fail the build, as in CI.
ARG TreatWarningsAsErrors
# The lock files decide which packages are used; anything else fails the build. The simulator brings its own .NET runtime.
RUN NATIVE_PROGRAMS="Server Cli" NativeDebugSymbols=false bash .ci/native /native \
    && mv /native/server /app \
    && mv /native/cli /app/cli \
    && dotnet restore src/Vectron.PlacementDriver.Simulator --locked-mode \
    && dotnet publish src/Vectron.PlacementDriver.Simulator --configuration Release --self-contained --output /app/simulator \
        -p:RunAnalyzers=false -p:DebugType=none

# Only the system libraries that native programs need, and a shell.
FROM mcr.microsoft.com/dotnet/runtime-deps:10.0-noble
# A named volume inherits the owner of the directory that it is mounted on.
RUN groupadd --system --gid 10001 vectron \
    && useradd --system --uid 10001 --gid vectron --home-dir /data --no-create-home --shell /usr/sbin/nologin vectron \
    && mkdir /data /backups \
    && chown vectron:vectron /data /backups
COPY --from=build /app /app
COPY LICENSE src/THIRD-PARTY-NOTICES /app/
RUN ln -s /app/cli/vectron-pd /app/simulator/vectron-simulator /usr/local/bin/
ARG SourceRevisionId
# The release workflow adds the address of the repository.
LABEL org.opencontainers.image.title="Vectron Placement Driver" \
      org.opencontainers.image.description="The placement driver of Vectron: it knows which worker holds which shard." \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="4.0.0" \
      org.opencontainers.image.revision="$SourceRevisionId"
# .NET diagnostics are off, because their socket would need a writable /tmp.
ENV VECTRON_PD_DATA_DIR=/data \
    DOTNET_EnableDiagnostics=0
USER vectron
WORKDIR /data
VOLUME /data
EXPOSE 6001 7001 8001
STOPSIGNAL SIGTERM
# The health check calls /readyz on -http-addr. It cannot see the node's arguments, so put settings in the environment.
HEALTHCHECK --interval=5s --timeout=5s --start-period=15s --retries=3 \
    CMD ["/app/vectron-placementdriver", "healthcheck"]
ENTRYPOINT ["/app/vectron-placementdriver"]

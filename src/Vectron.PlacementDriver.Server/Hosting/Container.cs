using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>Tells the operator of a container that a published port does not reach a listener on loopback.</summary>
internal static partial class Container
{
    /// <summary>Whether Docker, Podman or Kubernetes has left its mark on this process.</summary>
    public static bool IsDetected() => File.Exists("/.dockerenv")
        || File.Exists("/run/.containerenv")
        || Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_HOST") is not null;

    /// <summary>Logs no warning, because the container may share its network with its clients.</summary>
    public static void LogIfOnLoopback(PlacementDriverOptions options, bool isInContainer, ILogger logger)
    {
        if (isInContainer && options.GrpcListen.IsLoopback)
        {
            LogLoopbackOnly(logger, options.GrpcListen, options.GrpcListen.Port);
        }
    }

    [LoggerMessage(
        3051,
        LogLevel.Information,
        "This node runs in a container, and accepts clients only at {Address}, which a published port does not reach. "
        + "For clients outside, set -grpc-addr 0.0.0.0:{Port} and -advertise-grpc-addr, with TLS or -insecure")]
    private static partial void LogLoopbackOnly(ILogger logger, HostPort address, int port);
}

using Grpc.Net.Client;
using Vectron.PlacementDriver.Platform.Connections;

namespace Vectron.PlacementDriver.WorkerCheck.Lab;

/// <summary>Opens gRPC channels within a lab. They use no proxy, and no delay after a failed connection.</summary>
internal static class LabChannel
{
    public static GrpcChannel Open(string address) => GrpcChannel.ForAddress($"http://{address}", new GrpcChannelOptions
    {
        HttpHandler = new SocketsHttpHandler { ConnectCallback = Dialer.DialAsync, UseProxy = false },
        DisposeHttpClient = true,
    });
}

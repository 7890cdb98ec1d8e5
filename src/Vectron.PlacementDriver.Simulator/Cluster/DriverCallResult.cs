using Google.Protobuf;
using Grpc.Core;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>The result of a call to the driver.</summary>
/// <param name="Response">The response; null unless the status is OK.</param>
/// <param name="Status">The gRPC status code.</param>
/// <param name="Detail">The driver's error message if the status is not OK.</param>
internal sealed record DriverCallResult(IMessage? Response, StatusCode Status = StatusCode.OK, string Detail = "")
{
    /// <summary>No response arrived in time. The request may still have been applied.</summary>
    public static DriverCallResult NoResponse { get; } = new(null, StatusCode.Unavailable, "no answer");
}

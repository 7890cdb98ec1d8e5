using Google.Protobuf;
using Grpc.Core;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>The result of a call to the driver.</summary>
/// <param name="Response">The answer; null unless the status is OK.</param>
/// <param name="Status">How the call ended.</param>
/// <param name="Detail">The driver's error message if the status is not OK.</param>
internal sealed record DriverAnswer(IMessage? Response, StatusCode Status = StatusCode.OK, string Detail = "")
{
    /// <summary>No answer came in time: the request may have been applied.</summary>
    public static DriverAnswer None { get; } = new(null, StatusCode.Unavailable, "no answer");
}

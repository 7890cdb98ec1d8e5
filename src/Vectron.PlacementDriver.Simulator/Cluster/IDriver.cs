using Google.Protobuf;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>
/// The driver under test: either a real process reached over gRPC, or the driver's code in this process.
/// </summary>
internal interface IDriver
{
    /// <summary>Sends a request, using the RPC that matches the request's type.</summary>
    /// <param name="request">A request of the placement service.</param>
    /// <param name="onCompleted">Receives the result, immediately or later, on the timeline's thread.</param>
    void Send(IMessage request, Action<DriverCallResult> onCompleted);

    /// <summary>
    /// Changes one of the cluster's settings. If the driver is a real process, the user is asked to make the change.
    /// </summary>
    void ChangeSetting(string setting, long value);

    /// <summary>
    /// Changes a collection's replication factor. If the driver is a real process, the user is asked to make the change.
    /// </summary>
    void SetReplicationFactor(string collection, int replicationFactor, bool acceptsLoss);

    /// <summary>
    /// Applies a fault to the driver. If the driver is a real process, the user is asked to cause the fault.
    /// </summary>
    /// <param name="fault">The fault.</param>
    /// <param name="duration">How long the driver is down, if the fault causes an outage.</param>
    void InjectFault(DriverFault fault, TimeSpan duration);
}

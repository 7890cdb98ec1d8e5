using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>
/// The network between a simulated cluster and its driver. It delays and drops messages at random, using the scenario's
/// random seed. It also runs the contract checks on every response.
/// </summary>
internal sealed class Network(
    IDriver driver, Timeline timeline, ContractInspector inspector, Random random, NetworkQuality quality)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);

    // The default message size limit of gRPC clients. The real workers and gateways use this default.
    private const int MaxResponseBytes = 4 * 1024 * 1024;

    /// <summary>Sends a request to the driver.</summary>
    /// <param name="source">The sender's name, for reports.</param>
    /// <param name="request">The request.</param>
    /// <param name="isCutOff">Whether the sender is cut off from the driver; checked for every message.</param>
    /// <param name="onCompleted">Receives the result, or <see cref="DriverCallResult.NoResponse"/> after a timeout.</param>
    public void Send(string source, IMessage request, Func<bool> isCutOff, Action<DriverCallResult> onCompleted)
    {
        Transmit(isCutOff, onArrival: DeliverRequest, onTimeout: onCompleted);

        void DeliverRequest() => driver.Send(request, SendResponse);

        void SendResponse(DriverCallResult result) =>
            Transmit(isCutOff, onArrival: () => DeliverResponse(result), onTimeout: onCompleted);

        void DeliverResponse(DriverCallResult result)
        {
            CheckContract(source, request, result);
            onCompleted(RefuseIfTooLarge(result));
        }
    }

    /// <summary>Applies a fault to the driver.</summary>
    public void InjectFault(DriverFault fault, TimeSpan duration) => driver.InjectFault(fault, duration);

    /// <summary>Changes one of the driver's settings.</summary>
    public void ChangeSetting(string setting, long value) => driver.ChangeSetting(setting, value);

    /// <summary>Changes a collection's replication factor.</summary>
    public void SetReplicationFactor(string collection, int replicationFactor, bool acceptsLoss) =>
        driver.SetReplicationFactor(collection, replicationFactor, acceptsLoss);

    // Carries one message in one direction.
    private void Transmit(Func<bool> isCutOff, Action onArrival, Action<DriverCallResult> onTimeout)
    {
        if (isCutOff() || ShouldDropMessage())
        {
            ScheduleTimeout(onTimeout);
            return;
        }

        if (quality.MaxDelay == TimeSpan.Zero)
        {
            onArrival();
            return;
        }

        var delay = quality.MaxDelay * random.NextDouble();
        timeline.Schedule(delay, onArrival);
    }

    private bool ShouldDropMessage() => quality.LossPerMille > 0 && random.Next(1000) < quality.LossPerMille;

    private void ScheduleTimeout(Action<DriverCallResult> onTimeout) =>
        timeline.Schedule(CallTimeout, () => onTimeout(DriverCallResult.NoResponse));

    private static DriverCallResult RefuseIfTooLarge(DriverCallResult result)
    {
        var size = result.Response?.CalculateSize() ?? 0;
        if (size <= MaxResponseBytes)
        {
            return result;
        }

        var detail = $"received message larger than max ({size} vs. {MaxResponseBytes})";
        return new DriverCallResult(Response: null, StatusCode.ResourceExhausted, detail);
    }

    private void CheckContract(string source, IMessage request, DriverCallResult result) => inspector.Inspect(new Exchange
    {
        Source = source,
        Method = request.Descriptor.Name.Replace("Request", "", StringComparison.Ordinal),
        Node = "driver",
        Request = request,
        Response = result.Response,
        Status = result.Status,
        ErrorDetail = result.Detail,
        CompletedAt = timeline.Elapsed,
    });
}

using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>
/// The network between a simulated cluster and its driver. It delays and drops messages at random, based on the seed,
/// and runs the contract checks on every answer.
/// </summary>
internal sealed class Network(
    IDriver driver, Timeline timeline, ContractInspector inspector, Random random, NetworkQuality quality)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);

    // The default message size limit of gRPC clients. The real workers and gateways use this default.
    private const int MaxResponseBytes = 4 << 20;

    /// <summary>Sends a request to the driver.</summary>
    /// <param name="source">The sender's name, for reports.</param>
    /// <param name="request">The request.</param>
    /// <param name="isCut">Whether the sender is cut off from the driver; checked for every message.</param>
    /// <param name="answered">Receives the answer, or <see cref="DriverAnswer.None"/> after a timeout.</param>
    public void Send(string source, IMessage request, Func<bool> isCut, Action<DriverAnswer> answered)
    {
        if (isCut() || IsLost())
        {
            timeline.After(CallTimeout, () => answered(DriverAnswer.None));
            return;
        }

        RunDelayed(() => driver.Send(request, answer =>
        {
            if (isCut() || IsLost())
            {
                timeline.After(CallTimeout, () => answered(DriverAnswer.None));
                return;
            }

            RunDelayed(() =>
            {
                Examine(source, request, answer);
                answered(answer.Response?.CalculateSize() is > MaxResponseBytes and var size
                    ? new DriverAnswer(null, StatusCode.ResourceExhausted, $"received message larger than max ({size} vs. {MaxResponseBytes})")
                    : answer);
            });
        }));
    }

    /// <summary>Applies a fault to the driver.</summary>
    public void InjectFault(DriverFault fault, TimeSpan duration) => driver.InjectFault(fault, duration);

    /// <summary>Changes one of the driver's settings.</summary>
    public void Set(string setting, long value) => driver.Set(setting, value);

    private void RunDelayed(Action action)
    {
        if (quality.MaxDelay == TimeSpan.Zero)
        {
            action();
        }
        else
        {
            timeline.After(quality.MaxDelay * random.NextDouble(), action);
        }
    }

    private bool IsLost() => quality.LossPerMille > 0 && random.Next(1000) < quality.LossPerMille;

    private void Examine(string source, IMessage request, DriverAnswer answer) => inspector.Examine(new Exchange
    {
        Source = source,
        Method = request.Descriptor.Name.Replace("Request", "", StringComparison.Ordinal),
        Node = "driver",
        Request = request,
        Response = answer.Response,
        Status = answer.Status,
        Detail = answer.Detail,
        At = timeline.Elapsed,
    });
}

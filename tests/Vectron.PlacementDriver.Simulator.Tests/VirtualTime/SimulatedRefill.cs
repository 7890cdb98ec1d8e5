using System.Globalization;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Follows the steps of a refill in <c>docs/operate/scrub.md</c>. Each takes one round of the operator.
/// </summary>
internal sealed class SimulatedRefill(VirtualScenario run, SimulatedScrubber scrubber)
{
    private static readonly TimeSpan Downtime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaintenanceTime = TimeSpan.FromHours(2);

    private readonly Queue<Action> remainingSteps = [];

    /// <summary>Whether steps of a refill are left.</summary>
    public bool IsUnderWay => remainingSteps.Count > 0;

    public void Begin(ulong[] targetIds, ulong donorId)
    {
        ulong[] ids = [.. targetIds, donorId];
        var gateway = run.Cluster.Gateway;
        var wereWritesPaused = gateway.AreWritesPaused;
        gateway.AreWritesPaused = true;
        SetMaintenance(ids, (run.Cluster.Timeline.GetUtcNow() + MaintenanceTime).ToUnixTimeMilliseconds());
        run.RefillCount++;
        run.Play(new ScenarioStep
        {
            At = default,
            Do = StepKind.Refill,
            Workers = string.Join(',', targetIds.Select(id => FindProcess(id).Number)),
            Donor = FindProcess(donorId).Number,
            For = Downtime,
        });
        remainingSteps.Enqueue(() => SetMaintenance(ids, untilUnixMs: 0));
        remainingSteps.Enqueue(() =>
        {
            Array.ForEach(ids, scrubber.Confirm);
            gateway.AreWritesPaused = wereWritesPaused;
        });
    }

    public void Continue() => remainingSteps.Dequeue()();

    private WorkerProcess FindProcess(ulong workerId) =>
        run.Cluster.Processes.Single(process => process.Id == workerId);

    private void SetMaintenance(ulong[] workerIds, long untilUnixMs)
    {
        foreach (var id in workerIds)
        {
            var workerId = id.ToString(CultureInfo.InvariantCulture);
            var (response, _, detail) =
                run.Driver.Call(new SetMaintenanceRequest { WorkerId = workerId, UntilUnixMs = untilUnixMs });
            response.Should().NotBeNull(detail);
        }
    }
}

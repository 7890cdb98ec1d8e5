using System.Globalization;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Fails a run in which the driver accuses a copy, a worker or the cluster of something that the simulator knows to be
/// false.
/// </summary>
internal sealed class FalseAlarmCheck
{
    // A restore and the end of a freeze raise every shard's epoch by this much.
    private const ulong EpochAfterRestore = 1 << 20;

    private static readonly TimeSpan FindingsInterval = TimeSpan.FromMinutes(1);

    private readonly VirtualScenario run;

    private FalseAlarmCheck(VirtualScenario run) => this.run = run;

    /// <summary>Whether the workers are honest, and have all the recommended changes.</summary>
    public static bool AppliesTo(Scenario scenario) =>
        scenario.Kind == WorkerKind.FullSnapshots && scenario.Steps.All(step => step.Do != StepKind.Lie);

    /// <summary>Checks the run from now on, and records the exemptions that it needs.</summary>
    public static void Attach(VirtualScenario run)
    {
        var check = new FalseAlarmCheck(run);
        run.Applied += check.CheckGaps;
        run.HeartbeatArrived += check.CheckSender;

        var losesState = run.Cluster.Scenario.Steps.Any(step => step.Fault == DriverFault.SilentRestore);
        if (!losesState)
        {
            check.CheckFindings();
        }
    }

    private void CheckGaps(PlacementSnapshot before, PlacementSnapshot after)
    {
        if (ReferenceEquals(before.Shards, after.Shards))
        {
            return;
        }

        foreach (var shard in after.Shards.Values)
        {
            // A restore brings shards with the gaps that they had before.
            if (shard.CopyRecords is null || before.FindShard(shard.Id) is not { } shardBefore)
            {
                continue;
            }

            foreach (var record in shard.CopyRecords.Value.Where(record => record.Reason == CopyReason.Gap))
            {
                var isNew = before.GetReplica(shardBefore, record.WorkerId).Reason < CopyReason.Gap;
                if (isNew && !run.Cluster.Groups.HasMissedWrites(shard.Id, record.WorkerId))
                {
                    JudgeGapOfCompleteCopy(before, shardBefore, record.WorkerId);
                }
            }
        }
    }

    private void JudgeGapOfCompleteCopy(PlacementSnapshot before, Shard shard, ulong workerId)
    {
        if (FindExemption(before, shard, workerId) is { } exemption)
        {
            run.Exemptions.Add(exemption);
            return;
        }

        run.Fail($"the copy of shard {shard.Id} on worker {workerId} got a gap, although it lacks nothing");
    }

    private static Exemption? FindExemption(PlacementSnapshot before, Shard shard, ulong workerId)
    {
        var wasListed = shard.MembersLackingWrites?.Contains(workerId) == true;
        if (wasListed)
        {
            return shard.Epoch >= EpochAfterRestore ? Exemption.GapAfterRestore : null;
        }

        // If the copy itself leads by now, any other may have sent its snapshot.
        var senderIds = shard.LeaderId == workerId ? shard.Replicas.Remove(workerId) : [shard.LeaderId];
        var isSenderUnverified = senderIds.Any(id => before.GetReplica(shard, id).Reason > CopyReason.Doubt);
        return isSenderUnverified ? Exemption.GapUnderUnverifiedSender : null;
    }

    private void CheckSender(HeartbeatRequest heartbeat)
    {
        var id = ulong.Parse(heartbeat.WorkerId, CultureInfo.InvariantCulture);
        if (run.Driver.Current.FindWorker(id) is not { Healthy: false, IsRetired: false } worker)
        {
            return;
        }

        // After a lost state, the id may have a new owner.
        var isOwner = run.Cluster.Processes
            .Any(process => process.Id == id && process.Worker.Profile.RaftAddress == worker.RaftAddress);
        if (isOwner)
        {
            run.Fail($"worker {id} is called silent, although its heartbeats arrive");
        }
    }

    private void CheckFindings()
    {
        run.Cluster.Timeline.Schedule(FindingsInterval, CheckFindings);
        if (!run.AreStepsOver)
        {
            return;
        }

        var findings = HealthReport.Of(run.Driver.Current).Findings;
        if (findings.FirstOrDefault(SpeaksOfLostState) is { } finding)
        {
            run.Fail($"no state was lost, but the check {finding.CheckName} says: {finding.Problem}");
        }
    }

    private static bool SpeaksOfLostState(Finding finding) =>
        finding.CheckName is "lost-state" or "worker-later" or "worker-disk" or "worker-unknown"
        || finding.Problem.Contains("a state that these nodes lack", StringComparison.Ordinal);
}

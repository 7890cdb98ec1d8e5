using System.Globalization;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Causes one random failure when a repair first reaches a stage. A timed step would miss the short phases.
/// </summary>
/// <param name="run">The run.</param>
/// <param name="stage">The stage to wait for.</param>
/// <param name="restores">Whether the failure is the loss of the driver, which gets a backup from that stage.</param>
internal sealed class SecondFailure(VirtualScenario run, RepairStage stage, bool restores)
{
    // The complement gives other numbers than those of the scenario.
    private readonly Random random = new(~run.Cluster.Scenario.Seed);
    private bool hasStruck;

    public static string Describe(RepairStage stage) => $"a second failure in {stage}";

    /// <summary>Takes <see cref="RepairInvariants.InStage"/>.</summary>
    public void Observe(RepairStage current, Shard shard)
    {
        if (hasStruck || current != stage)
        {
            return;
        }

        hasStruck = true;
        run.Reached.Add(Describe(stage));

        // The driver is still applying its command.
        run.Cluster.Timeline.Schedule(TimeSpan.Zero, restores ? BackUpAndRestore : () => Strike(shard));
    }

    private void Strike(Shard shard)
    {
        var move = shard.Move!;
        ulong[] involvedIds = [.. shard.Replicas.Union([move.SourceId, move.TargetId]).Where(id => id != 0)];
        ulong[] remainingIds = [.. shard.Replicas.Except([move.SourceId, move.TargetId])];
        var step = new ScenarioStep
        {
            At = default,
            Do = StepKind.Restart,
            Workers = PickWorker(involvedIds),
            For = PickSeconds(5, 100),
        };
        run.Play(random.Next(8) switch
        {
            0 => step with { Do = StepKind.Isolate },
            1 => step with { Do = StepKind.Cut },
            2 => step with { Do = StepKind.Driver, Fault = DriverFault.LeaderKilled, Workers = "" },
            3 => step with { Do = StepKind.LoseWrites, Workers = PickWorker(remainingIds), Value = 2, For = default },
            4 => step with { Do = StepKind.Pause, Workers = PickWorker([shard.LeaderId]), For = default },

            // No group of two voters survives the loss of a disk, which is the stated price of removing first.
            5 when !stage.RemovesFirst => step with { Do = StepKind.Wipe },
            _ => step,
        });
    }

    private void BackUpAndRestore()
    {
        var backup = new ScenarioStep { At = default, Do = StepKind.Driver, Fault = DriverFault.Backup };
        var restore = backup with { Fault = DriverFault.Restore, For = PickSeconds(1, 30) };
        run.Play(backup);
        run.Cluster.Timeline.Schedule(PickSeconds(1, 90), () => run.Play(restore));
        run.Applied += (_, after) =>
        {
            // The restore may come while a later move's target runs a shard. That worker then needs a restart.
            if (after.Freeze is not null)
            {
                run.Cluster.Inspector.Cluster.ForgetWhatTheBackupLacks();
            }
        };
    }

    private string PickWorker(ulong[] ids)
    {
        var id = ids[random.Next(ids.Length)];
        var process = run.Cluster.Processes.FirstOrDefault(process => process.Id == id) ?? run.Cluster.Processes[0];
        return process.Number.ToString(CultureInfo.InvariantCulture);
    }

    private TimeSpan PickSeconds(int min, int max) => TimeSpan.FromSeconds(random.Next(min, max + 1));
}

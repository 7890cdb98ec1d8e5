using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Health.Advice;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports workers that send no heartbeats.</summary>
internal sealed class SilentWorkerChecker : WorkerChecker
{
    private const string Connection = "its proxy, its certificate and its network to the driver";
    private const string NoRestart = "do not restart it while it runs";

    public override CheckDefinition Definition => Checks.WorkerDown;

    public override bool DegradesCluster => true;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        var health = HealthOf.Worker(worker);
        if (health is not (WorkerHealth.Silent or WorkerHealth.Down))
        {
            return null;
        }

        var violation = Describe(context, worker, health);
        var timeLeft = health == WorkerHealth.Silent
            ? MoveCountdown.FormatTimeUntilDown(context.Snapshot, worker)
            : null;
        return violation with
        {
            Problem = timeLeft is null ? violation.Problem : $"{violation.Problem}. It counts as down in {timeLeft}",
            Brief = DescribeStatus(worker, health),
            Essential = AdviseToKeepDisk(context, worker) is null ? NoRestart : $"keep its disk, and {NoRestart}",
            HasCommonCause = context.SilentGroups.Contains(worker),
            WarnsAgainstRestart = true,
        };
    }

    private static string DescribeStatus(Worker worker, WorkerHealth health) =>
        $"{DescribeWorker(worker)} is {HealthNames.Of(health)}{(worker.IsInMaintenance ? " and in maintenance" : "")}";

    private static Violation Describe(HealthContext context, Worker worker, WorkerHealth health)
    {
        var silenceDuration = Wording.FormatDuration(context.Snapshot.ClockUnixMs - worker.LastHeartbeatUnixMs);
        var subject = DescribeStatus(worker, health);
        var silence = $"it has sent no heartbeat for {silenceDuration} and holds {DescribeReplicas(worker)}";
        if (worker.Shards.IsEmpty)
        {
            var mayDeleteDisk = AdviseToKeepDisk(context, worker) is null;
            var advice = $"if it runs, check {Connection}. Otherwise start it, or remove it if it is no longer needed";
            return CreateViolation(
                Severity.Warning,
                $"{subject}: {silence}",
                worker,
                id => mayDeleteDisk ? $"{advice}. " + DeletedDiskAdvice.For(id) : advice);
        }

        var followerId = SignsOfLife.FindFollower(context.Snapshot, worker);
        if (followerId != 0)
        {
            return new Violation(
                Severity.Error,
                $"{subject}, but it runs, so it is cut off from the driver or overloaded: {silence}, "
                    + InvariantText.Of($"and worker {followerId} still names it as a shard's leader"),
                $"check {Connection}, and its load: {SilenceAdvice.Overload}. "
                    + $"Do not restart it: its replicas still work, and {SilenceAdvice.RestartRisk}")
            {
                NextStep = AdviseIfRunning(worker),
            };
        }

        return new Violation(
            Severity.Error,
            $"{subject}: {silence}",
            $"if it runs, check {Connection} before any restart: {SilenceAdvice.RestartRisk}. "
                + $"Check its load too: {SilenceAdvice.Overload}. If it has stopped, " + AdviseStart(context, worker))
        {
            NextStep = GetNextStep(context, worker, InvariantText.Of($"{worker.Id}")),
            GroupStep = GetNextStep(context, worker, AnyId),
        };
    }

    private static AdviceText GetNextStep(HealthContext context, Worker worker, string id) =>
        $"if it has stopped, start it with its data directory. If it runs, {AdviseIfRunning(worker)}. "
        + context.Advice.AdviseIfDiskIsGone(worker, id);

    private static string AdviseIfRunning(Worker worker) => SilenceAdvice.HadManyShardsToStart(worker)
        ? "give it two minutes to start its shards, then check its proxy, but do not restart it"
        : "check its proxy and its network to the driver, but do not restart it";

    private static string DescribeReplicas(Worker worker)
    {
        if (worker.Shards.IsEmpty)
        {
            return "no replicas";
        }

        var replicas = Plural.Of(worker.Shards.Count, "replica");
        return SilenceAdvice.HadManyShardsToStart(worker)
            ? InvariantText.Of($"{replicas}, of which it had yet to start {worker.StoppedShardCount}")
            : replicas;
    }

    private static AdviceText AdviseStart(HealthContext context, Worker worker)
    {
        var command = ShellCommand.Of("worker disk-lost", worker.Id);
        if (context.Advice.FindObstacleToReplacing(worker) is { } obstacle)
        {
            return "start it again with its data directory. Run " + command
                + $" only if that is lost, because {obstacle}";
        }

        return "start it again; if it will not return or its disk is lost, "
            + "run " + command + " so that its replicas are replaced";
    }
}

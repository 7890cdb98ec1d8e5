using System.Collections.Immutable;
using System.Diagnostics;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Faults;
using Vectron.PlacementDriver.Testing.History;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>
/// Injects faults one at a time, in a seeded random order, while clients record their calls. At the end, it checks the
/// recorded history against the committed log. "Nemesis" is Jepsen's term for a fault injector.
/// </summary>
internal sealed class Nemesis(FaultTestCluster cluster, int seed, string runId, Action<string> writeLine)
{
    /// <summary>After a fault is healed, a write must succeed within this time.</summary>
    private static readonly TimeSpan WriteRecoveryTimeout = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan BaselineDuration = TimeSpan.FromSeconds(1.5);

    /// <summary>Injects the faults, then checks the recorded history and compares the states of the nodes.</summary>
    /// <param name="faults">The faults to inject.</param>
    /// <param name="diagramFolder">The folder for diagrams of violations.</param>
    public async Task<RunReport> RunAsync(IReadOnlyList<Fault> faults, string diagramFolder)
    {
        var random = new Random(seed);
        await PrepareClusterAsync();
        await using var clients = new HistoryClients(cluster, runId, seed);
        var measurements = ImmutableArray.CreateBuilder<FaultMeasurement>();
        foreach (var fault in faults.OrderBy(_ => random.Next()).ToArray())
        {
            measurements.Add(await RunFaultAsync(fault, clients, random));
        }

        await clients.StopAsync();
        var report = await CheckAsync(clients, measurements.ToImmutable(), diagramFolder);
        return report with { EarlyElections = cluster.Nodes.Sum(node => node.Process.EarlyElectionCount) };
    }

    // Registers the first worker. That worker holds every shard, and its heartbeats complete the deletion of
    // collections.
    private async Task PrepareClusterAsync()
    {
        var node = cluster.Nodes[0].Process.Client;
        await Eventually.TrueAsync(
            async () =>
            {
                var registered = await node.RegisterWorkerAsync(new() { GrpcAddress = "127.0.0.1:6201", RaftAddress = "127.0.0.1:7201" });
                return (await node.HeartbeatAsync(new() { WorkerId = registered.WorkerId })).Ok;
            },
            () => "the first worker should register and send a heartbeat");

        // Keep idempotency keys for longer than any clock jump, because the check uses them to find each write's
        // outcome.
        await cluster.Nodes[0].Process.ClusterClient.UpdateSettingsAsync(new()
        {
            Values = { ["idempotency_kept_ms"] = (long)TimeSpan.FromDays(1).TotalMilliseconds },
            By = "nemesis",
        });
    }

    private async Task<FaultMeasurement> RunFaultAsync(Fault fault, HistoryClients clients, Random random)
    {
        var rateBefore = await MeasureRateAsync(clients, BaselineDuration);
        var duration = fault.ChooseDuration(random);
        writeLine($"seed {seed}: {fault.Name}: {fault.Description}, for {duration.TotalSeconds:F1} s; {rateBefore:F0} responses/s before the fault");
        double rateDuring;
        try
        {
            await fault.InjectAsync(cluster, random);
            clients.UsesShortDeadlines = fault.NeedsShortDeadlines;
            rateDuring = await MeasureRateAsync(clients, duration);
        }
        finally
        {
            clients.UsesShortDeadlines = false;
            clients.IsHealing = true;
            await fault.HealAsync(cluster);
        }

        var healedAt = Stopwatch.GetTimestamp();
        foreach (var node in cluster.Nodes.Where(node => !node.Process.IsRunning))
        {
            node.Process.Start();
        }

        await Eventually.TrueAsync(
            () => Task.FromResult(clients.LastWriteTimestamp > healedAt),
            () => $"a write should succeed within {WriteRecoveryTimeout} of the end of {fault.Name} (seed {seed})");
        var timeUntilWritable = Stopwatch.GetElapsedTime(healedAt, clients.LastWriteTimestamp);
        await cluster.WaitUntilReadyAsync();
        clients.IsHealing = false;
        return new FaultMeasurement(fault.Name, duration.TotalSeconds, rateBefore, rateDuring, timeUntilWritable.TotalMilliseconds);
    }

    private static async Task<double> MeasureRateAsync(HistoryClients clients, TimeSpan duration)
    {
        var (answeredBefore, startedAt) = (clients.AnsweredCount, Stopwatch.GetTimestamp());
        using var timer = new PeriodicTimer(duration);
        await timer.WaitForNextTickAsync();
        return (clients.AnsweredCount - answeredBefore) / Stopwatch.GetElapsedTime(startedAt).TotalSeconds;
    }

    private async Task<RunReport> CheckAsync(HistoryClients clients, ImmutableArray<FaultMeasurement> measurements, string diagramFolder)
    {
        var (areStatesEqual, log) = await StopNodesAndReadLogAsync();
        var (history, resolvedCalls, contradictions) = log.ResolveOutcomes(clients.History.Operations);
        var (heartbeats, resolvedHeartbeats, heartbeatContradictions) = log.ResolveOutcomes(clients.HeartbeatHistory.Operations);
        var operationsByKind = history.ToLookup(operation => operation.Key switch
        {
            var key when key.StartsWith(HistoryClients.SettingPrefix, StringComparison.Ordinal) => "setting",
            var key when key.Contains(':', StringComparison.Ordinal) => "address",
            _ => "name",
        });
        var nameCheck = new HistoryChecker<string>(new NameSetModel()).Run(operationsByKind["name"]);
        var workerCheck = new HistoryChecker<string>(new RegistrationModel()).Run(operationsByKind["address"]);

        // RegisterModel is a read/write register. It has nothing to do with worker registration.
        var settingCheck = new HistoryChecker<string>(new RegisterModel()).Run(operationsByKind["setting"]);
        var violations = nameCheck.Violations.Concat(workerCheck.Violations).Concat(settingCheck.Violations).ToImmutableArray();
        foreach (var (violation, i) in violations.Select((violation, i) => (violation, i)))
        {
            var path = Path.Combine(diagramFolder, $"violation-{runId}-{i}.svg");
            await File.WriteAllTextAsync(path, TimelineSvg.Draw(violation));
            writeLine($"{violation}\n  drawn in {path}");
        }

        var epochViolations = MonotonicityCheck.FindViolations(clients.HeartbeatHistory.Operations)
            .Select(pair => $"the assignments epoch decreased from {pair.Earlier} to {pair.Later}");
        foreach (var contradiction in contradictions.Concat(heartbeatContradictions))
        {
            writeLine(contradiction);
        }

        var checkedOperations = clients.History.Operations.Concat(clients.HeartbeatHistory.Operations).Where(operation => operation.Outcome != Outcome.Failed).ToArray();
        return new RunReport(
            seed,
            cluster.Network is null ? "proxies" : "namespaces",
            measurements,
            checkedOperations.Length,
            checkedOperations.Count(operation => operation.Outcome == Outcome.Unknown),
            resolvedCalls + resolvedHeartbeats,
            history.Select(operation => operation.Key).Distinct().Count(),
            [.. nameCheck.UndecidedKeys, .. workerCheck.UndecidedKeys, .. settingCheck.UndecidedKeys],
            [.. violations.Select(violation => violation.ToString()), .. epochViolations, .. contradictions, .. heartbeatContradictions],
            areStatesEqual);
    }

    // The clients have already stopped. Waits until all nodes have applied the same entries, then kills the nodes and
    // reads those entries from one node's log. The entries cover everything that a client could have seen.
    private async Task<(bool StatesAreEqual, CommittedLog Log)> StopNodesAndReadLogAsync()
    {
        var areStatesEqual = await AreStatesEqualAsync();
        var node = cluster.Nodes[seed % cluster.Nodes.Length];
        var index = (await node.Process.GetStateAsync()).GetProperty("appliedIndex").GetInt64();
        await Task.WhenAll(cluster.Nodes.Select(member => member.Process.KillAsync()));
        return (areStatesEqual, await CommittedLog.ReadAsync(node.DataDirectory, index, HistoryClients.MapOutcomeToResponse));
    }

    private async Task<bool> AreStatesEqualAsync()
    {
        var areStatesEqual = false;
        await Eventually.TrueAsync(
            async () =>
            {
                var states = await Task.WhenAll(cluster.Nodes.Select(node => node.Process.GetStateAsync()));
                areStatesEqual = states.Select(state => state.GetProperty("stateHash").GetString()).Distinct().Count() == 1;
                return states.Select(state => state.GetProperty("stateIndex").GetInt64()).Distinct().Count() == 1;
            },
            () => "all nodes should apply the same entries");
        return areStatesEqual;
    }
}

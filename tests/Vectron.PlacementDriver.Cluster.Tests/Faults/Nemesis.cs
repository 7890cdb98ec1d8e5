using System.Collections.Immutable;
using System.Diagnostics;
using Vectron.PlacementDriver.Testing.History;

namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>
/// Injects faults one at a time, in a seeded random order, while clients record their calls. At the end, it checks the
/// recorded history against the committed log.
/// </summary>
internal sealed class Nemesis(FaultGround ground, int seed, string run, Action<string> writeLine)
{
    /// <summary>After a fault is healed, a write must succeed within this time.</summary>
    private static readonly TimeSpan WritableWithin = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan BaselineDuration = TimeSpan.FromSeconds(1.5);

    /// <summary>Runs the faults and checks everything.</summary>
    /// <param name="faults">The faults to inject.</param>
    /// <param name="folder">The folder for diagrams of violations.</param>
    public async Task<RunReport> RunAsync(IReadOnlyList<Fault> faults, string folder)
    {
        var random = new Random(seed);
        await EnrollAsync();
        await using var clients = new HistoryClients(ground, run, seed);
        var rounds = ImmutableArray.CreateBuilder<Round>();
        foreach (var fault in faults.OrderBy(_ => random.Next()).ToArray())
        {
            rounds.Add(await RunFaultAsync(fault, clients, random));
        }

        await clients.StopAsync();
        return await CheckAsync(clients, rounds.ToImmutable(), folder);
    }

    // This worker holds every shard, and its heartbeats complete the deletions.
    private async Task EnrollAsync()
    {
        var node = ground.Nodes[0].Process.Client;
        await Eventually.TrueAsync(
            async () =>
            {
                var registered = await node.RegisterWorkerAsync(new() { GrpcAddress = "127.0.0.1:6201", RaftAddress = "127.0.0.1:7201" });
                return (await node.HeartbeatAsync(new() { WorkerId = registered.WorkerId })).Ok;
            },
            () => "the first worker should be enrolled");

        // Keep idempotency keys for longer than any clock jump, because the check uses them to find each write's
        // outcome.
        await ground.Nodes[0].Process.Operator.UpdateSettingsAsync(new()
        {
            Values = { ["idempotency_kept_ms"] = (long)TimeSpan.FromDays(1).TotalMilliseconds },
            By = "nemesis",
        });
    }

    private async Task<Round> RunFaultAsync(Fault fault, HistoryClients clients, Random random)
    {
        var before = await MeasureRateAsync(clients, BaselineDuration);
        var length = TimeSpan.FromMilliseconds(random.Next(1_000, 4_000));
        writeLine($"seed {seed}: {fault.Name}: {fault.Sentence}, for {length.TotalSeconds:F1} s; {before:F0} answers/s before the fault");
        double during;
        try
        {
            await fault.StartAsync(ground, random);
            during = await MeasureRateAsync(clients, length);
        }
        finally
        {
            clients.IsHealing = true;
            await fault.HealAsync(ground);
        }

        var healedAt = Stopwatch.GetTimestamp();
        foreach (var node in ground.Nodes.Where(node => !node.Process.IsRunning))
        {
            node.Process.Start();
        }

        await Eventually.TrueAsync(
            () => Task.FromResult(clients.LastWrite > healedAt),
            () => $"a write should succeed within {WritableWithin} of the end of {fault.Name} (seed {seed})");
        var writable = Stopwatch.GetElapsedTime(healedAt, clients.LastWrite);
        await ground.WaitUntilReadyAsync();
        clients.IsHealing = false;
        return new Round(fault.Name, length.TotalSeconds, before, during, writable.TotalMilliseconds);
    }

    private static async Task<double> MeasureRateAsync(HistoryClients clients, TimeSpan time)
    {
        var (answered, startedAt) = (clients.Answered, Stopwatch.GetTimestamp());
        using var timer = new PeriodicTimer(time);
        await timer.WaitForNextTickAsync();
        return (clients.Answered - answered) / Stopwatch.GetElapsedTime(startedAt).TotalSeconds;
    }

    private async Task<RunReport> CheckAsync(HistoryClients clients, ImmutableArray<Round> rounds, string folder)
    {
        var (areStatesEqual, log) = await ReadLogAsync();
        var (history, settledCalls, contradictions) = log.Settle(clients.History.Operations);
        var (heartbeats, settledHeartbeats, heartbeatContradictions) = log.Settle(clients.Epochs.Operations);
        var parts = history.ToLookup(operation => operation.Key switch
        {
            var key when key.StartsWith(HistoryClients.SettingPrefix, StringComparison.Ordinal) => "setting",
            var key when key.Contains(':', StringComparison.Ordinal) => "address",
            _ => "name",
        });
        var names = new HistoryCheck<string>(new NameSetModel()).Run(parts["name"]);
        var workers = new HistoryCheck<string>(new RegistrationModel()).Run(parts["address"]);
        var settings = new HistoryCheck<string>(new RegisterModel()).Run(parts["setting"]);
        var violations = names.Violations.Concat(workers.Violations).Concat(settings.Violations).ToImmutableArray();
        foreach (var (violation, i) in violations.Select((violation, i) => (violation, i)))
        {
            var path = Path.Combine(folder, $"violation-{run}-{i}.svg");
            await File.WriteAllTextAsync(path, TimelineSvg.Draw(violation));
            writeLine($"{violation}\n  drawn in {path}");
        }

        var epochs = MonotoneCheck.Run(clients.Epochs.Operations)
            .Select(pair => $"the assignments epoch decreased from {pair.Earlier} to {pair.Lower}");
        foreach (var contradiction in contradictions.Concat(heartbeatContradictions))
        {
            writeLine(contradiction);
        }

        var usable = clients.History.Operations.Concat(clients.Epochs.Operations).Where(operation => operation.Outcome != Outcome.Failed).ToArray();
        return new RunReport(
            seed,
            ground.Network is null ? "proxies" : "namespaces",
            rounds,
            usable.Length,
            usable.Count(operation => operation.Outcome == Outcome.Unknown),
            settledCalls + settledHeartbeats,
            history.Select(operation => operation.Key).Distinct().Count(),
            [.. names.Undecided, .. workers.Undecided, .. settings.Undecided],
            [.. violations.Select(violation => violation.ToString()), .. epochs, .. contradictions, .. heartbeatContradictions],
            areStatesEqual);
    }

    // Reads the log up to an index that all nodes applied after the last call. That part of the log covers everything
    // that clients can have seen.
    private async Task<(bool StatesAreEqual, CommittedLog Log)> ReadLogAsync()
    {
        var areStatesEqual = await StatesAreEqualAsync();
        var node = ground.Nodes[seed % ground.Nodes.Length];
        var index = (await node.Process.StateAsync()).GetProperty("appliedIndex").GetInt64();
        await Task.WhenAll(ground.Nodes.Select(each => each.Process.KillAsync()));
        return (areStatesEqual, await CommittedLog.ReadAsync(node.DataDirectory, index, HistoryClients.AnswerOf));
    }

    private async Task<bool> StatesAreEqualAsync()
    {
        var areStatesEqual = false;
        await Eventually.TrueAsync(
            async () =>
            {
                var states = await Task.WhenAll(ground.Nodes.Select(node => node.Process.StateAsync()));
                areStatesEqual = states.Select(state => state.GetProperty("stateHash").GetString()).Distinct().Count() == 1;
                return states.Select(state => state.GetProperty("stateIndex").GetInt64()).Distinct().Count() == 1;
            },
            () => "all nodes should apply the same entries");
        return areStatesEqual;
    }
}

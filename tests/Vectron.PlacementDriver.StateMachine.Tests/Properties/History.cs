using System.Collections.Immutable;
using CsCheck;
using Vectron.PlacementDriver.StateMachine.Idempotency;

namespace Vectron.PlacementDriver.StateMachine.Tests.Properties;

/// <summary>Generates random logs: the commands and the time of each entry.</summary>
internal static class History
{
    private static readonly Gen<(long ElapsedMs, Step[] Steps)[]> FromNothing =
        Gen.Select(Gen.Long[-2_000, 20_000], Steps.AnyWithMoves.Array[1, 4]).Array[1, 60];

    /// <summary>Generates a history that builds a healthy cluster, and then mostly damages and repairs it.</summary>
    public static Gen<(long ElapsedMs, Step[] Steps)[]> WithRepairs { get; } =
        Gen.Select(Gen.Long[-500, 6_000], RepairSteps.AnyEntry).Array[30, 60]
            .Select(entries => GetSetUpEntries().Concat(entries).ToArray());

    /// <summary>
    /// Generates a history, which is a list of log entries. Each entry has a few steps, and each step builds one
    /// command. Between entries, the leader's clock usually advances, but sometimes goes back.
    /// </summary>
    public static Gen<(long ElapsedMs, Step[] Steps)[]> Any { get; } =
        Gen.Frequency((3, FromNothing), (1, WithRepairs));

    /// <summary>Applies a history and passes each entry to a callback, with the states before and after it.</summary>
    public static IReadOnlyList<CommandBatch> Run(
        (long ElapsedMs, Step[] Steps)[] history,
        PlacementStateMachine machine,
        Action<PlacementSnapshot, CommandBatch, ImmutableArray<CommandOutcome>, PlacementSnapshot>? inspect = null)
    {
        var log = new List<CommandBatch>();
        var unixMs = 1_000_000L;
        foreach (var (elapsedMs, steps) in history)
        {
            unixMs += elapsedMs;
            var before = machine.Current;
            var batch = new CommandBatch(unixMs, [.. steps.Select((step, i) => ToProposal(step(before), log.Count, i))]);
            log.Add(batch);
            var outcomes = machine.Apply(batch, log.Count);
            inspect?.Invoke(before, batch, outcomes, machine.Current);
        }

        return log;
    }

    // Each entry comes twice, because a reused idempotency key drops some commands.
    private static IEnumerable<(long ElapsedMs, Step[] Steps)> GetSetUpEntries() =>
        RepairSteps.SetUp.SelectMany(steps => Enumerable.Repeat((1_000L, steps), 2));

    // Some writes get an idempotency key, and some keys are used twice.
    private static Proposal ToProposal(Command command, int entryIndex, int position)
    {
        var number = ((uint)entryIndex * 7) + (uint)position;
        return new Proposal(
            new Guid(number, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0),
            command,
            number % 3 == 0 ? new IdempotencyKey($"key-{number % 5}", new string((char)('a' + (number % 2)), 64)) : null);
    }
}

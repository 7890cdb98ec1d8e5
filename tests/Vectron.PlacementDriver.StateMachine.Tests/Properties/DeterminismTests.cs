using System.Buffers;
using System.Globalization;
using CsCheck;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing.Generators;

namespace Vectron.PlacementDriver.StateMachine.Tests.Properties;

/// <summary>Applying the same log must produce the same state on every node.</summary>
public sealed class DeterminismTests
{
    [Fact]
    [Trait("Category", "Long")]
    public void Apply_SameLogUnderAnotherCultureAndTimeZone_GivesTheSameHash() => History.Any.Seeded().Sample(history =>
    {
        var machine = new PlacementStateMachine();
        var log = History.Run(history, machine);

        return RunInAnotherCultureAndTimeZone(() => SnapshotCodec.ComputeHash(Replay(log, 0, PlacementSnapshot.Empty)))
            == SnapshotCodec.ComputeHash(machine.Current);
    });

    [Fact]
    public void Apply_SerializedAndDeserializedLog_GivesTheSameHash() => History.Any.Seeded().Sample(history =>
    {
        var machine = new PlacementStateMachine();
        var log = History.Run(history, machine);

        var roundTrippedLog = log.Select(batch =>
        {
            var bytes = new ArrayBufferWriter<byte>();
            CommandBatchCodec.Write(batch, FeatureLevels.First, bytes);
            return CommandBatchCodec.Read(new ReadOnlySequence<byte>(bytes.WrittenMemory));
        }).ToArray();

        return SnapshotCodec.ComputeHash(Replay(roundTrippedLog, 0, PlacementSnapshot.Empty)) == SnapshotCodec.ComputeHash(machine.Current);
    });

    [Fact]
    [Trait("Category", "Long")]
    public void Restore_SnapshotFromTheMiddleOfTheLog_GivesTheSameHashAsAFullReplay() =>
        Gen.Select(History.Any, Gen.Int[0, 60]).Seeded().Sample((history, snapshotIndex) =>
        {
            var machine = new PlacementStateMachine();
            var log = History.Run(history, machine);
            var length = Math.Min(snapshotIndex, log.Count);
            using var bytes = new MemoryStream();
            SnapshotCodec.Write(Replay(log.Take(length), 0, PlacementSnapshot.Empty), bytes);
            bytes.Position = 0;

            var finalState = Replay(log.Skip(length), length, SnapshotCodec.Read(bytes));

            return SnapshotCodec.ComputeHash(finalState) == SnapshotCodec.ComputeHash(machine.Current);
        });

    [Fact]
    [Trait("Category", "Long")]
    public void Apply_OneCommandPerEntry_GivesTheSameStateExceptForTheIndex() => History.Any.Seeded().Sample(history =>
    {
        var machine = new PlacementStateMachine();
        var log = History.Run(history, machine);

        var singleCommandLog = log.SelectMany(batch => batch.Proposals.Select(proposal => batch with { Proposals = [proposal] }));

        var finalState = Replay(singleCommandLog, 0, PlacementSnapshot.Empty) with { AppliedIndex = machine.Current.AppliedIndex };
        return SnapshotCodec.ComputeHash(finalState) == SnapshotCodec.ComputeHash(machine.Current);
    });

    private static PlacementSnapshot Replay(IEnumerable<CommandBatch> log, long lastAppliedIndex, PlacementSnapshot initialState)
    {
        var machine = new PlacementStateMachine();
        machine.Restore(initialState);
        foreach (var batch in log)
        {
            machine.Apply(batch, ++lastAppliedIndex);
        }

        return machine.Current;
    }

    // The runtime has no culture data, so this builds a custom culture with unusual number and date formats.
    private static T RunInAnotherCultureAndTimeZone<T>(Func<T> work)
    {
        var culture = CultureInfo.CurrentCulture;
        var zone = Environment.GetEnvironmentVariable("TZ");
        var unusualCulture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        unusualCulture.NumberFormat.NegativeSign = "~";
        unusualCulture.NumberFormat.NumberDecimalSeparator = "'";
        unusualCulture.NumberFormat.NumberGroupSeparator = "_";
        unusualCulture.DateTimeFormat.DateSeparator = "#";
        try
        {
            CultureInfo.CurrentCulture = unusualCulture;
            Environment.SetEnvironmentVariable("TZ", "Pacific/Kiritimati");
            TimeZoneInfo.ClearCachedData();
            return work();
        }
        finally
        {
            CultureInfo.CurrentCulture = culture;
            Environment.SetEnvironmentVariable("TZ", zone);
            TimeZoneInfo.ClearCachedData();
        }
    }
}

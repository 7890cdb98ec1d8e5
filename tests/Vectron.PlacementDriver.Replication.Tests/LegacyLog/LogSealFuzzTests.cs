using Vectron.PlacementDriver.Replication.LegacyLog;
using Vectron.PlacementDriver.Testing.Generators;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Replication.Tests.LegacyLog;

/// <summary>
/// A modified seal record is rejected, because its checksum no longer matches. Modified records with a recomputed
/// checksum are tested separately, in the Fuzzing project.
/// </summary>
public sealed class LogSealFuzzTests(ITestOutputHelper output)
{
    [Fact]
    public void Decode_MutatedInput_AcceptsOnlyIntactRecords()
    {
        var record = new LogSealRecord(Sequence: 3, LastIndex: 9, CommitIndex: 8, Term: 2, Vote: default);
        var bytes = LegacyDirectory.Encode(record);

        var (inputCount, acceptedCount) = new Mutator([bytes], Seeds.First).Run<ArgumentException>(input =>
        {
            Array.Resize(ref input, LogSealRecord.Size);
            if (LogSealRecord.Decode(input) is { } decoded)
            {
                (decoded with { Vote = record.Vote }).Should().Be(record);
                decoded.Vote.Length.Should().Be(0);
            }
        });

        output.WriteLine($"{inputCount} inputs, {acceptedCount} accepted");
        inputCount.Should().BePositive();
    }
}

using Vectron.PlacementDriver.Replication.LegacyLog;
using Vectron.PlacementDriver.Tests.Fuzz;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Replication.Tests.LegacyLog;

/// <summary>
/// A modified seal record fails its checksum. The fuzzing project covers records with a valid checksum.
/// </summary>
public sealed class LogSealFuzzTests(ITestOutputHelper output)
{
    [Fact]
    public void Decode_OfMutatedRecords_AcceptsOnlyIntactOnes()
    {
        var bytes = new byte[LogSealRecord.Size];
        var record = LogSealRecord.Empty with { Sequence = 3, LastIndex = 9, CommitIndex = 8, Term = 2 };
        record.Encode(bytes);

        var (tried, accepted) = new Mutator([bytes], seed: 1).Run<ArgumentException>(input =>
        {
            Array.Resize(ref input, LogSealRecord.Size);
            if (LogSealRecord.Decode(input) is { } read)
            {
                (read with { Vote = record.Vote }).Should().Be(record);
                read.Vote.Length.Should().Be(0);
            }
        });

        output.WriteLine($"{tried} inputs, {accepted} accepted");
        tried.Should().BePositive();
    }
}

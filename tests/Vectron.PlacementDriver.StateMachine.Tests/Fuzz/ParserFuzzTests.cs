using System.Buffers;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.Testing.Generators;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.StateMachine.Tests.Fuzz;

/// <summary>
/// Applies a sequence of mutated log entries. Each entry must either be rejected as unreadable or apply without an
/// exception. Separate fuzz targets test each parser in isolation.
/// </summary>
public sealed class ParserFuzzTests(ITestOutputHelper output)
{
    [Fact]
    public void Read_MutatedEntries_AreRejectedOrCanBeApplied()
    {
        var machine = new PlacementStateMachine();
        var index = 0L;
        Fuzz("batch-v1-*", bytes =>
        {
            var batch = CommandBatchCodec.Read(new ReadOnlySequence<byte>(bytes));
            _ = machine.Apply(batch, ++index);
            if (index % 50 == 0)
            {
                using var snapshotStream = new MemoryStream();
                SnapshotCodec.Write(machine.Current, snapshotStream);
                snapshotStream.Position = 0;
                SnapshotCodec.ComputeHash(SnapshotCodec.Read(snapshotStream)).Should().Be(SnapshotCodec.ComputeHash(machine.Current));
            }

            if (index % 2_000 == 0)
            {
                machine.Restore(PlacementSnapshot.Empty with { AppliedIndex = index });
            }
        });
    }

    private void Fuzz(string filePattern, Action<byte[]> parser)
    {
        byte[][] corpus = [.. Directory.GetFiles(Path.Combine(AppContext.BaseDirectory, "Golden"), filePattern).Order(StringComparer.Ordinal).Select(File.ReadAllBytes)];
        corpus.Should().NotBeEmpty();

        var (tried, accepted) = new Mutator(corpus, Seeds.First).Run<UnreadableStateException>(parser);

        output.WriteLine($"{filePattern}: {tried} inputs, {accepted} accepted");
        tried.Should().BePositive();
    }
}

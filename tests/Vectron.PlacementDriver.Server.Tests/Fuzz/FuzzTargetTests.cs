using Vectron.PlacementDriver.Fuzzing;
using Vectron.PlacementDriver.Testing.Generators;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Server.Tests.Fuzz;

/// <summary>
/// Runs every fuzz target on its seed inputs, on the corpus from coverage-guided runs (<c>fuzz.sh</c>), and briefly on
/// mutations of both.
/// </summary>
public sealed class FuzzTargetTests(ITestOutputHelper output)
{
    private static readonly string CorpusDirectory = Path.Combine(AppContext.BaseDirectory, "Corpus");

    public static TheoryData<string> TargetNames => [.. FuzzTargets.All.Select(target => target.Name)];

    [Theory]
    [MemberData(nameof(TargetNames))]
    [Trait("Category", "Long")]
    public void Target_KnownAndMutatedInputs_AreAcceptedOrRejectedCleanly(string name)
    {
        var target = FuzzTargets.All.Single(candidate => candidate.Name == name);
        var folder = Path.Combine(CorpusDirectory, name);
        byte[][] inputs =
        [
            .. target.GetSeeds(),
            .. Directory.Exists(folder) ? Directory.GetFiles(folder).Order(StringComparer.Ordinal).Select(File.ReadAllBytes) : [],
        ];
        foreach (var input in inputs)
        {
            target.Run(input);
        }

        var (mutatedInputCount, _) = new Mutator(inputs, Seeds.First).Run<OperationCanceledException>(target.Run);
        output.WriteLine($"{inputs.Length} known inputs, {mutatedInputCount} mutated inputs");
        mutatedInputCount.Should().BePositive();
    }
}

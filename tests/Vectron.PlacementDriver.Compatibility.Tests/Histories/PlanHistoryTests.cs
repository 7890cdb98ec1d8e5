using System.Buffers;
using System.IO.Compression;
using System.Text;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Serialization;

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>
/// Until the feature level is raised, this build must plan the same moves as the released version. There are two
/// reasons. Nodes that still run the released version must be able to read the reason for each move. And an operator
/// must be able to postpone new behaviour.
/// </summary>
public sealed class PlanHistoryTests
{
    private const int EntriesBetweenPlans = 5;

    /// <summary>
    /// The feature levels of the released versions, except level 1. <see cref="PlannedReasonTests"/> covers that level.
    /// </summary>
    public static TheoryData<int> ReleasedLevels => [.. Release.UnderTest.Select(release => release.FeatureLevel).Where(level => level > 1).Distinct()];

    [Theory]
    [MemberData(nameof(ReleasedLevels))]
    public void Plan_AtAReleasedFeatureLevel_HasTheSameMovesAsTheRelease(int level)
    {
        var goldenPath = GoldenFiles.GetPath($"histories/level-{level}.plans.gz");
        var plans = CommandHistory.ReadAll(GoldenFiles.GetPath($"histories/level-{level}.entries.gz")).SelectMany(GetPlans).ToArray();
        if (GoldenFiles.IsRecording && !File.Exists(goldenPath))
        {
            using var writer = new StreamWriter(new GZipStream(File.Create(goldenPath), CompressionLevel.SmallestSize)) { NewLine = "\n" };
            Array.ForEach(plans, writer.WriteLine);
            return;
        }

        var releasedPlans = CommandHistory.ReadGzipLines(goldenPath).ToArray();
        Assert.NotEmpty(releasedPlans);
        var differences = releasedPlans.Except(plans).Take(3).Select(plan => $"only in the release: {plan}")
            .Concat(plans.Except(releasedPlans).Take(3).Select(plan => $"only in this build:  {plan}")).ToArray();
        Assert.True(
            differences.Length == 0,
            $"The planned moves differ at level {level}. Enable the change only at a new feature level.\n{string.Join('\n', differences)}");
    }

    // Returns one line per non-empty plan, serialized as the leader would write it to the log.
    private static IEnumerable<string> GetPlans(CommandHistory history)
    {
        var replay = new HistoryReplay();
        foreach (var (index, entry) in history.Entries)
        {
            var shouldPlan = index % EntriesBetweenPlans == 0 || entry.Contains("\"startMoves\"", StringComparison.Ordinal);
            if (shouldPlan && MovePlanner.Plan(replay.State) is { IsEmpty: false } moves)
            {
                var json = new ArrayBufferWriter<byte>();
                CommandBatchCodec.WriteProposals([new Proposal(Guid.Empty, new StartMoves(moves))], replay.State.FeatureLevel, json);
                yield return $"{history.Name}, before entry {index}: {Encoding.UTF8.GetString(json.WrittenSpan)}";
            }

            _ = replay.Apply(index, entry);
        }
    }
}

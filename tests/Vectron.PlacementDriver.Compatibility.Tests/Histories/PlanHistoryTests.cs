using System.Buffers;
using System.IO.Compression;
using System.Text;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Serialization;

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>
/// Until the feature level is raised, this build plans the same moves as the release. Otherwise a released node might
/// not be able to read a move's reason, and an operator could not postpone the new behaviour.
/// </summary>
public sealed class PlanHistoryTests
{
    private const int EntriesBetweenPlans = 5;

    /// <summary>Level 1 is covered by <see cref="PlannedReasonTests"/>.</summary>
    public static TheoryData<int> ReleasedLevels => [.. Release.Checked.Select(release => release.FeatureLevel).Where(level => level > 1).Distinct()];

    [Theory]
    [MemberData(nameof(ReleasedLevels))]
    public void Plan_AtAReleasedLevel_HasTheSameMoves(int level)
    {
        var path = GoldenFiles.PathOf($"histories/level-{level}.plans.gz");
        var plans = CommandHistory.ReadAll(GoldenFiles.PathOf($"histories/level-{level}.entries.gz")).SelectMany(PlansOf).ToArray();
        if (GoldenFiles.Recording && !File.Exists(path))
        {
            using var writer = new StreamWriter(new GZipStream(File.Create(path), CompressionLevel.SmallestSize)) { NewLine = "\n" };
            Array.ForEach(plans, writer.WriteLine);
            return;
        }

        var released = CommandHistory.ReadLines(path).ToArray();
        Assert.NotEmpty(released);
        var differences = released.Except(plans).Take(3).Select(plan => $"only the release: {plan}")
            .Concat(plans.Except(released).Take(3).Select(plan => $"only this build:  {plan}")).ToArray();
        Assert.True(
            differences.Length == 0,
            $"The planned moves differ at level {level}. Enable the change only at a new feature level.\n{string.Join('\n', differences)}");
    }

    // One line for each plan that is not empty, in the form in which a leader would write it to the log.
    private static IEnumerable<string> PlansOf(CommandHistory history)
    {
        var replay = new HistoryReplay();
        foreach (var (index, entry) in history.Entries)
        {
            var isDue = index % EntriesBetweenPlans == 0 || entry.Contains("\"startMoves\"", StringComparison.Ordinal);
            if (isDue && MovePlanner.Plan(replay.State) is { IsEmpty: false } moves)
            {
                var json = new ArrayBufferWriter<byte>();
                CommandBatchCodec.WriteProposals([new Proposal(Guid.Empty, new StartMoves(moves))], replay.State.FeatureLevel, json);
                yield return $"{history.Name}, before entry {index}: {Encoding.UTF8.GetString(json.WrittenSpan)}";
            }

            _ = replay.Apply(index, entry);
        }
    }
}

using System.Buffers;
using System.Collections.Concurrent;
using System.IO.Compression;
using System.Text;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Serialization;

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>
/// Up to feature level 3, this build must plan the same moves as the released version. At later levels the moves may
/// differ, but they must be valid, and nodes that still run the released version must be able to read them.
/// </summary>
public sealed class PlanHistoryTests
{
    private const int EntriesBetweenPlans = 5;
    private const int LastLevelWithFixedPlans = 3;

    private static readonly ConcurrentDictionary<int, PlannedMoves[]> PlansByLevel = new();

    /// <summary>
    /// The feature levels of the earlier releases, except level 1. <see cref="PlannedReasonTests"/> covers that level.
    /// </summary>
    public static TheoryData<int> EarlierLevels => [.. Release.EarlierLevels.Where(level => level > 1)];

    public static TheoryData<int> LevelsWithFixedPlans => [.. Enumerable.Range(2, LastLevelWithFixedPlans - 1)];

    [Fact]
    public void Plan_AtTheNewestReleasedLevel_HasOnlyMovesThatTheReleaseAccepts() =>
        Plan_AtAReleasedFeatureLevel_HasOnlyMovesThatTheReleaseAccepts(Release.Newest.FeatureLevel);

    [Theory]
    [MemberData(nameof(EarlierLevels))]
    [Trait("Category", "Long")]
    public void Plan_AtAReleasedFeatureLevel_HasOnlyMovesThatTheReleaseAccepts(int level)
    {
        var plans = GetPlans(level).Where(plan => plan.State.Freeze is null);

        Assert.All(plans, plan =>
        {
            var machine = new PlacementStateMachine();
            machine.Restore(plan.State);
            var outcome = machine.Apply(new CommandBatch(plan.State.ClockUnixMs, [new Proposal(Guid.Empty, plan.Command)]), plan.State.AppliedIndex + 1)[0];

            Assert.Null(plan.Command.CheckFeatureLevel(plan.State));
            Assert.True(outcome.Id == (ulong)plan.Command.Moves.Length, $"{plan.Position}: {outcome.Id} of {plan.Command.Moves.Length} moves started. {outcome.Message}");
        });
    }

    [Theory]
    [MemberData(nameof(LevelsWithFixedPlans))]
    [Trait("Category", "Long")]
    public void Plan_UpToFeatureLevel3_HasTheSameMovesAsTheRelease(int level)
    {
        var goldenPath = GoldenFiles.GetPath($"histories/level-{level}.plans.gz");
        var plans = GetPlans(level).Select(ToLine).ToArray();
        if (GoldenFiles.IsRecording && !File.Exists(goldenPath))
        {
            using var writer = new StreamWriter(new GZipStream(File.Create(goldenPath), CompressionLevel.SmallestSize)) { NewLine = "\n" };
            Array.ForEach(plans, writer.WriteLine);
            return;
        }

        var releasedPlans = GzipLineReader.ReadLines(goldenPath).ToArray();
        Assert.NotEmpty(releasedPlans);
        var differences = releasedPlans.Except(plans).Take(3).Select(plan => $"only in the release: {plan}")
            .Concat(plans.Except(releasedPlans).Take(3).Select(plan => $"only in this build:  {plan}")).ToArray();
        Assert.True(
            differences.Length == 0,
            $"The planned moves differ at level {level}. Enable the change only at a new feature level.\n{string.Join('\n', differences)}");
    }

    private static PlannedMoves[] GetPlans(int level) => PlansByLevel.GetOrAdd(level, static key =>
        [.. CommandHistory.ReadAll(GoldenFiles.GetPath($"histories/level-{key}.entries.gz")).SelectMany(Plan)]);

    // Serializes a plan as the leader would write it to the log.
    private static string ToLine(PlannedMoves plan)
    {
        var json = new ArrayBufferWriter<byte>();
        CommandBatchCodec.WriteProposals([new Proposal(Guid.Empty, plan.Command)], plan.State.FeatureLevel, json);
        return $"{plan.Position}: {Encoding.UTF8.GetString(json.WrittenSpan)}";
    }

    private static IEnumerable<PlannedMoves> Plan(CommandHistory history)
    {
        var machine = new PlacementStateMachine();
        foreach (var (index, entry) in history.Entries)
        {
            var shouldPlan = index % EntriesBetweenPlans == 0 || entry.Contains("\"startMoves\""u8);
            if (shouldPlan && MovePlanner.Plan(machine.Current) is { IsEmpty: false } moves)
            {
                yield return new($"{history.Name}, before entry {index}", machine.Current, new StartMoves(moves));
            }

            _ = machine.Apply(entry.Batch, index);
        }
    }

    private sealed record PlannedMoves(string Position, PlacementSnapshot State, StartMoves Command);
}

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>
/// During an upgrade, nodes of two versions apply the same entries and must reach byte-identical states. These tests
/// replay recorded entries and compare their effects with the effects that the release recorded.
/// </summary>
public sealed class CommandHistoryTests
{
    private const string FailureAdvice =
        "Nodes of this build and of the release would reach different states, and the nodes in the minority would be quarantined. " +
        "Revert the change, or enable it only at a new feature level.";

    public static TheoryData<int> ReleasedLevels => [.. Release.UnderTest.Select(release => release.FeatureLevel).Distinct()];

    public static TheoryData<int> LaterLevels => [.. Release.UnderTest.Select(release => release.FeatureLevel).Where(level => level > 1).Distinct()];

    [Theory]
    [MemberData(nameof(ReleasedLevels))]
    public void Replay_AtAReleasedFeatureLevel_HasTheSameEffectsAsTheRelease(int level)
    {
        if (GoldenFiles.IsRecording && !File.Exists(GetEffectsPath(level)))
        {
            RecordedEffects.Write(GetEffectsPath(level), ReadEarlierHistories(level).Concat(ReadHistories(level)));
            return;
        }

        AssertSameEffects(level, [.. ReadHistories(level)], skipped: ReadEarlierHistories(level));
    }

    [Theory]
    [MemberData(nameof(LaterLevels))]
    [Trait("Category", "Long")]
    public void Replay_OfEarlierHistoriesAtALaterLevel_HasTheSameEffectsAsTheRelease(int level) =>
        AssertSameEffects(level, [.. ReadEarlierHistories(level)], skipped: []);

    private static void AssertSameEffects(int level, CommandHistory[] histories, IEnumerable<CommandHistory> skipped)
    {
        var differences = RecordedEffects.Compare(GetEffectsPath(level), histories, skipped).ToArray();

        Assert.NotEmpty(histories);
        Assert.True(
            differences.Length == 0,
            $"{differences.Length} of {histories.Length} histories differ from the release at feature level {level}.\n{string.Join("\n", differences.Take(5))}\n{FailureAdvice}");
    }

    private static string GetEffectsPath(int level) => GoldenFiles.GetPath($"histories/level-{level}.effects.gz");

    private static IReadOnlyList<CommandHistory> ReadHistories(int level) =>
        CommandHistory.ReadAll(GoldenFiles.GetPath($"histories/level-{level}.entries.gz"));

    // A level's recording starts with the histories of all earlier levels. Each gets a first entry that raises the level.
    private static IEnumerable<CommandHistory> ReadEarlierHistories(int level) =>
        Enumerable.Range(1, level - 1).SelectMany(ReadHistories).Select(history => history.WithFeatureLevel(level));
}

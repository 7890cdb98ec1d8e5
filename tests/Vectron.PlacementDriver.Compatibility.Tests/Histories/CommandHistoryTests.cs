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

    [Theory]
    [MemberData(nameof(ReleasedLevels))]
    public void Replay_AtAReleasedFeatureLevel_HasTheSameEffectsAsTheRelease(int level)
    {
        var histories = ReadHistories(level).ToArray();
        var effectsPath = GetEffectsPath(level);
        if (GoldenFiles.IsRecording && !File.Exists(effectsPath))
        {
            RecordedEffects.Write(effectsPath, histories);
            return;
        }

        var differences = RecordedEffects.Compare(effectsPath, histories).ToArray();
        Assert.True(
            differences.Length == 0,
            $"{differences.Length} of {histories.Length} histories differ from the release at feature level {level}.\n{string.Join("\n", differences.Take(5))}\n{FailureAdvice}");
    }

    private static string GetEffectsPath(int level) => GoldenFiles.GetPath($"histories/level-{level}.effects.gz");

    // Returns the histories of the given feature level and of all earlier levels. Each level has its own file. All the
    // histories must run at the given level, so each history of an earlier level gets an extra first entry that raises
    // the level. The histories of the given level already contain such an entry.
    private static IEnumerable<CommandHistory> ReadHistories(int level) => Enumerable.Range(1, level).SelectMany(historyLevel =>
        CommandHistory.ReadAll(GoldenFiles.GetPath($"histories/level-{historyLevel}.entries.gz"))
            .Select(history => historyLevel == level ? history : history.WithFeatureLevel(level)));
}

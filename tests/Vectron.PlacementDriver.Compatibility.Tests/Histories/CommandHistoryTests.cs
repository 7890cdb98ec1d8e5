namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>
/// During an upgrade, nodes of two versions apply the same entries and must reach byte-identical states. These tests
/// replay recorded entries and compare the effects with the release's.
/// </summary>
public sealed class CommandHistoryTests
{
    private const string Advice =
        "Nodes of this build and of the release would reach different states, and the minority would be quarantined. " +
        "Revert the change, or enable it only at a new feature level.";

    public static TheoryData<int> ReleasedLevels => [.. Release.Checked.Select(release => release.FeatureLevel).Distinct()];

    [Theory]
    [MemberData(nameof(ReleasedLevels))]
    public void Replay_OfAReleasedLevel_HasTheSameEffects(int level)
    {
        var histories = Histories(level).ToArray();
        var effects = EffectsPath(level);
        if (GoldenFiles.Recording && !File.Exists(effects))
        {
            RecordedEffects.Write(effects, histories);
            return;
        }

        var differences = RecordedEffects.Compare(effects, histories).ToArray();
        Assert.True(
            differences.Length == 0,
            $"{differences.Length} of {histories.Length} histories of level {level} end differently.\n{string.Join("\n", differences.Take(5))}\n{Advice}");
    }

    private static string EffectsPath(int level) => GoldenFiles.PathOf($"histories/level-{level}.effects.gz");

    // Each level has its own file of histories, and those histories raise the feature level themselves. The histories
    // of earlier levels are replayed at this level too.
    private static IEnumerable<CommandHistory> Histories(int level) => Enumerable.Range(1, level).SelectMany(historyLevel =>
        CommandHistory.ReadAll(GoldenFiles.PathOf($"histories/level-{historyLevel}.entries.gz"))
            .Select(history => historyLevel == level ? history : history.At(level)));
}

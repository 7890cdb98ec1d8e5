using System.Text;

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>The replay guards only what was recorded. These outcomes change the state, and are easily missed.</summary>
public sealed class RecordedOutcomeTests
{
    private static readonly string[] RareOutcomes =
    [
        "leaderDidNotReport", "sourceBack", "targetDied", "targetDraining",
        "rulesChanged", "diskHasRoomAgain", "workerChangedSincePlan", "reshapeTookTooLong",
    ];

    [Theory]
    [InlineData("histories/level-5.effects.gz")]
    [InlineData("histories/level-6.effects.gz")]
    [InlineData("e2cee9f/" + CommandHistoryTests.AddedEffects)]
    public void Recording_HasEveryRareEndOfAMoveOrReshape(string name)
    {
        var missing = RareOutcomes.Select(code => Encoding.UTF8.GetBytes($"[\"{code}\"")).ToList();
        using var reader = new GzipLineReader(GoldenFiles.GetPath(name));
        while (missing.Count > 0 && reader.TryReadLine(out var line))
        {
            // Only an entry in the cluster's history shows that the state changed.
            var start = line.IndexOf("{\"history\":"u8);
            for (var i = missing.Count - 1; start >= 0 && i >= 0; i--)
            {
                if (line[start..].IndexOf(missing[i]) >= 0)
                {
                    missing.RemoveAt(i);
                }
            }
        }

        missing.Select(code => Encoding.UTF8.GetString(code)).Should().BeEmpty();
    }
}

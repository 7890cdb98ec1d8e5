using System.Text.Json;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Scheduling;

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>
/// Until the feature level is raised, nodes that run the released version must be able to read the moves that this
/// build proposes. The planners must therefore word the reason for each move exactly as the released version does.
/// </summary>
public sealed class PlannedReasonTests
{
    [Fact]
    [Trait("Category", "Long")]
    public void Plan_ForARecordedState_GivesTheSameReasonsAsTheReleasedVersion()
    {
        var checkedReasonCount = 0;
        foreach (var history in CommandHistory.ReadAll(GoldenFiles.GetPath("histories/level-1.entries.gz")))
        {
            var machine = new PlacementStateMachine();
            foreach (var (index, entry) in history.Entries)
            {
                var reasons = GetRecordedReasons(entry);
                if (reasons.Length > 0)
                {
                    Assert.Empty(reasons.Except(GetPlannedReasons(machine.Current)));
                    checkedReasonCount += reasons.Length;
                }

                machine.Apply(entry.Batch, index);
            }
        }

        Assert.NotEqual(0, checkedReasonCount);
    }

    private static IEnumerable<string> GetPlannedReasons(PlacementSnapshot state) => MovePlanner.Plan(state).Select(start => start.Reason.ToString())
        .Concat(ReshapePlanner.Plan(state, LoadMap.Of(state)).Select(start => start.Reason.ToString()));

    // Use only entries with a single proposal, because only those were planned from the immediately preceding state.
    // Reasons without numbers are skipped, because they come from tests that started a move directly.
    private static string[] GetRecordedReasons(RecordedEntry entry)
    {
        if (!entry.Contains("\"startMoves\""u8) && !entry.Contains("\"startReshapes\""u8))
        {
            return [];
        }

        using var document = JsonDocument.Parse(entry.ToString());
        var proposals = document.RootElement.GetProperty("proposals");
        var command = proposals[0].GetProperty("command");
        return proposals.GetArrayLength() > 1 ? [] : [.. command
            .GetProperty(command.GetProperty("type").ValueEquals("startMoves") ? "moves" : "reshapes").EnumerateArray()
            .Select(start => start.GetProperty("reason").GetString()!)
            .Where(reason => reason.Any(char.IsAsciiDigit))];
    }
}

using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;

namespace Vectron.PlacementDriver.Cli.Tests.Scheduling;

/// <summary>A history that has lost its oldest entries must not read as if nothing had happened.</summary>
public sealed class KeptHistoryTests
{
    [Theory]
    [InlineData("--collection", "docs")]
    [InlineData("--worker", "2")]
    [InlineData("--subject", "scheduling")]
    [InlineData("--after", "1")]
    [Trait("Category", "Long")]
    public async Task History_AfterEntriesWereDropped_SaysWhereItBegins(string option, string value)
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var revision = DropAllButOneEntry(fixture);

        var text = await fixture.RunAsync("history", option, value);
        var json = await fixture.RunAsync("history", option, value, "-o", "json");

        text.Output.Should().Contain($"The kept history begins at revision {revision} ");
        json.Output.Should().Contain($"\"oldestRevision\": {revision},");
    }

    [Fact]
    public async Task History_AfterAKeptRevision_HasNoNote()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        var revision = DropAllButOneEntry(fixture);

        var run = await fixture.RunAsync("history", "--after", $"{revision}");

        run.ExitCode.Should().Be(0);
        run.Output.Should().NotContainAny("kept history", "kept apart");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task SettingsHistory_OnceItIsFull_SaysThatOlderChangesAreDropped()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        (await fixture.RunAsync("settings", "history")).Output.Should().NotContain("kept");

        for (var i = 0; i < UpdateSettings.MaxHistoryEntries; i++)
        {
            fixture.Replication.Apply(new UpdateSettings([new SettingValue("max_workers", 500 + i)]));
        }

        (await fixture.RunAsync("settings", "history")).Output.Should().Contain("Only the last 100 changes are kept");
    }

    // Returns the revision of the remaining entry. The limit is raised again, so the history does not look full.
    private static long DropAllButOneEntry(LiveWorkersFixture fixture)
    {
        fixture.Replication.Apply(new UpdateSettings([new SettingValue("history_kept", 1)]));
        fixture.Replication.Apply(new PauseScheduling(SchedulingKind.Repair, ""));
        fixture.Replication.Apply(new UpdateSettings([new SettingValue("history_kept", 1_000)]));
        return fixture.Replication.Current.History.Entries[0].Revision;
    }
}

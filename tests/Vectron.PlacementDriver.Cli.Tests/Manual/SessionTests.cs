namespace Vectron.PlacementDriver.Cli.Tests.Manual;

/// <summary>Runs the commands of the manual. Set VECTRON_SESSIONS to a list such as <c>api,scrub</c> to run only those sessions.</summary>
[Trait("Category", "Long")]
[Collection(SessionGroup.Name)]
public sealed class SessionTests
{
    private static readonly string[] Names = Environment.GetEnvironmentVariable("VECTRON_SESSIONS")?.Split(',') ?? [.. Session.Names];

    private static readonly SemaphoreSlim Slots = new(4);

    // Sessions mostly wait, so the first test queues them all. The two that wait for moves take longest, and go first.
    private static readonly Lazy<Dictionary<string, Task<SessionResult>>> Runs =
        new(() => Names.OrderByDescending(name => name is "compose" or "scenario").ToDictionary(name => name, RunAsync));

    public static TheoryData<string> Sessions => [.. Names];

    [SkippableTheory]
    [MemberData(nameof(Sessions))]
    public async Task Session_Succeeds_AndPrintsWhatTheManualShows(string name)
    {
        Skip.IfNot(await Session.CanRunAsync(), "this test needs permission to create Linux namespaces");

        // Wait for all, so that none of them disturbs the tests of another class.
        await Task.WhenAll(Runs.Value.Values);
        var (exitCode, log, differences) = await Runs.Value[name];

        Skip.If(exitCode == Session.SkippedExitCode, log);
        Assert.True(exitCode == 0 && differences.Length == 0, $"exit code {exitCode}\n{string.Join("\n\n", differences)}\n\nThe session printed:\n{log}");
    }

    private static async Task<SessionResult> RunAsync(string name)
    {
        await Slots.WaitAsync();
        try
        {
            return await new Session(name).RunAsync();
        }
        finally
        {
            Slots.Release();
        }
    }
}

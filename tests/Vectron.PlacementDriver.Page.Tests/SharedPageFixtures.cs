using Microsoft.Playwright;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>
/// Page fixtures shared by the read-only tests of a class. There is one for each window width and colour scheme.
/// </summary>
public sealed class SharedPageFixtures(Browser browser) : IAsyncLifetime
{
    private readonly Dictionary<(int Width, ColorScheme Scheme), PageFixture> fixtures = [];

    public Task InitializeAsync() => Task.CompletedTask;

    /// <summary>
    /// Returns the fixture for a window width and colour scheme, reset to a blank page. No locking is needed, because
    /// the tests of a class run sequentially.
    /// </summary>
    internal async Task<PageFixture> GetOrCreateAsync(int width, int height = 1000, ColorScheme scheme = ColorScheme.Light)
    {
        if (!fixtures.TryGetValue((width, scheme), out var fixture))
        {
            fixtures[(width, scheme)] = fixture = await PageFixture.OpenAsync(browser, width: width, height: height, scheme: scheme);
        }

        // Force a full page load. Otherwise the next URL would differ only in its fragment, and the view would switch
        // asynchronously.
        await fixture.Page.GotoAsync("about:blank");
        return fixture;
    }

    public async Task DisposeAsync()
    {
        foreach (var fixture in fixtures.Values)
        {
            await fixture.DisposeAsync();
        }
    }
}

using Microsoft.Playwright;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>Scenes that the read-only tests of a class share, one for each window width and colour scheme.</summary>
public sealed class StillScenes(Browser browser) : IAsyncLifetime
{
    private readonly Dictionary<(int Width, ColorScheme Scheme), PageScene> scenes = [];

    public Task InitializeAsync() => Task.CompletedTask;

    /// <summary>
    /// Returns the scene for a window, with a blank page. No locking is needed, because a class's tests run
    /// sequentially.
    /// </summary>
    internal async Task<PageScene> OfAsync(int width, int height = 1000, ColorScheme scheme = ColorScheme.Light)
    {
        if (!scenes.TryGetValue((width, scheme), out var scene))
        {
            scenes[(width, scheme)] = scene = await PageScene.OpenAsync(browser, width: width, height: height, scheme: scheme);
        }

        // Force a full page load. Otherwise the next URL would differ only in its fragment, and the view would switch
        // asynchronously.
        await scene.Page.GotoAsync("about:blank");
        return scene;
    }

    public async Task DisposeAsync()
    {
        foreach (var scene in scenes.Values)
        {
            await scene.DisposeAsync();
        }
    }
}

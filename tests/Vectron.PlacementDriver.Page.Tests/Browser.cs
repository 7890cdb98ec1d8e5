using Microsoft.Playwright;

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>
/// A headless instance of the system's Chromium, shared by the tests. The tests are skipped if Chromium is not
/// installed.
/// </summary>
public sealed class Browser : IAsyncLifetime
{
    public const string CollectionName = "browser";

    // The CHROMIUM environment variable takes precedence over the usual install locations.
    private static readonly string? ExecutablePath = new[]
    {
        Environment.GetEnvironmentVariable("CHROMIUM"),
        "/usr/bin/chromium",
        "/usr/bin/chromium-browser",
        "/usr/bin/google-chrome",
    }.FirstOrDefault(File.Exists);

    // Turn off background networking, so that the browser talks only to the server under test.
    private static readonly string[] Arguments =
    [
        "--headless", "--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run",
        "--disable-background-networking", "--disable-component-update", "--disable-sync",

        // Otherwise, each page that a test loads would start a new process.
        "--disable-site-isolation-trials", "--renderer-process-limit=1",
    ];

    private IPlaywright? playwright;
    private IBrowser? browser;
    private IPage? sharedPage;

    public async Task InitializeAsync()
    {
        if (ExecutablePath is null)
        {
            return;
        }

        // Generous timeout for slow machines.
        Assertions.SetDefaultExpectTimeout(20_000);
        playwright = await Playwright.CreateAsync();
        browser = await playwright.Chromium.LaunchAsync(new BrowserTypeLaunchOptions { ExecutablePath = ExecutablePath, Args = Arguments });
    }

    /// <summary>Skips the test if no browser is installed.</summary>
    public static void SkipIfNotInstalled() =>
        Skip.If(ExecutablePath is null, "Chromium is not installed: install Debian's chromium package, or set CHROMIUM to its path");

    /// <summary>Returns the window that the tests share. Opening a window takes longer than most tests do.</summary>
    public async Task<IPage> GetSharedPageAsync(int width, int height, ColorScheme scheme)
    {
        // Without a GPU, an endless animation would keep a processor busy.
        sharedPage ??= await browser!.NewPageAsync(new BrowserNewPageOptions { ReducedMotion = ReducedMotion.Reduce });
        await sharedPage.SetViewportSizeAsync(width, height);
        await sharedPage.EmulateMediaAsync(new PageEmulateMediaOptions { ColorScheme = scheme });
        return sharedPage;
    }

    /// <summary>Closes the shared window, so that the next test gets a new one.</summary>
    public async Task CloseSharedPageAsync()
    {
        var page = sharedPage;
        sharedPage = null;
        await (page?.CloseAsync() ?? Task.CompletedTask);
    }

    public async Task DisposeAsync()
    {
        if (browser is not null)
        {
            await browser.DisposeAsync();
        }

        playwright?.Dispose();
    }
}

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>Registers and maps the web page, which is read-only.</summary>
internal static class PageSetup
{
    private const string Root = "/ui/";

    private static readonly string[] FileMethods = [HttpMethods.Get, HttpMethods.Head];

    /// <summary>Registers the page.</summary>
    public static IServiceCollection AddPage(this IServiceCollection services) => services
        .AddSingleton<PageAssets>()
        .AddSingleton<Journal>()
        .AddSingleton<ChartHistory>()
        .AddSingleton<MemberMonitor>()
        .AddSingleton<PageFeed>()
        .AddSingleton<PageAnswers>()
        .AddHostedService(provider => provider.GetRequiredService<ChartHistory>())
        .AddHostedService<JournalKeeper>();

    /// <summary>Maps the page, its feed and the requests that it makes.</summary>
    public static IEndpointRouteBuilder MapPage(this IEndpointRouteBuilder endpoints)
    {
        var assets = endpoints.ServiceProvider.GetRequiredService<PageAssets>();
        var feed = endpoints.ServiceProvider.GetRequiredService<PageFeed>();
        var answers = endpoints.ServiceProvider.GetRequiredService<PageAnswers>();
        endpoints.MapMethods("/", FileMethods, Redirect);
        endpoints.MapMethods(Root + "{**file}", FileMethods, context => context.Request.Path.Value?.Length < Root.Length
            ? Redirect(context) // The page's relative links need the trailing slash.
            : assets.ServeAsync(context, context.GetRouteValue("file") as string is { Length: > 0 } file ? file : PageAssets.Index));
        endpoints.MapGet(Root + "api/feed", feed.ServeAsync);
        endpoints.MapGet(Root + "api/shards/{id}", answers.ExplainAsync);
        endpoints.MapGet(Root + "api/progress", answers.ProgressAsync);
        return endpoints;
    }

    private static Task Redirect(HttpContext context)
    {
        context.Response.Redirect(Root);
        return Task.CompletedTask;
    }
}

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>Registers and maps the web page, which is read-only.</summary>
internal static class PageSetup
{
    private const string RelativeRootPath = "ui/";
    private const string RootPath = "/" + RelativeRootPath;

    private static readonly string[] StaticFileMethods = [HttpMethods.Get, HttpMethods.Head];

    /// <summary>Registers the services that the page needs.</summary>
    public static IServiceCollection AddPage(this IServiceCollection services) => services
        .AddSingleton<PageAssets>()
        .AddSingleton<ChartHistory>()
        .AddSingleton<PageFeed>()
        .AddSingleton<PageApi>()
        .AddHostedService(provider => provider.GetRequiredService<ChartHistory>());

    /// <summary>Maps the page's static files, its update feed and its API endpoints.</summary>
    public static IEndpointRouteBuilder MapPage(this IEndpointRouteBuilder endpoints)
    {
        var feed = endpoints.ServiceProvider.GetRequiredService<PageFeed>();
        var api = endpoints.ServiceProvider.GetRequiredService<PageApi>();
        endpoints.MapMethods("/", StaticFileMethods, RedirectToRoot);
        endpoints.MapMethods(RootPath + "{**file}", StaticFileMethods, ServeFileAsync);
        endpoints.MapGet(RootPath + "api/feed", feed.ServeAsync);
        endpoints.MapGet(RootPath + "api/shards/{id}", api.ServeExplanationAsync);
        endpoints.MapGet(RootPath + "api/progress", api.ServeProgressAsync);
        endpoints.MapGet(RootPath + "api/activity", api.ServeActivityAsync);
        return endpoints;
    }

    private static Task ServeFileAsync(HttpContext context)
    {
        // The route also matches "/ui", but the page's relative links work only from "/ui/".
        var path = context.Request.Path.Value;
        var lacksTrailingSlash = path is not null && !path.StartsWith(RootPath, StringComparison.OrdinalIgnoreCase);
        if (lacksTrailingSlash)
        {
            return RedirectToRoot(context);
        }

        var assets = context.RequestServices.GetRequiredService<PageAssets>();
        var requestedFile = context.GetRouteValue("file") as string;
        var file = string.IsNullOrEmpty(requestedFile) ? PageAssets.IndexFileName : requestedFile;
        return assets.ServeAsync(context, file);
    }

    // The target is relative, because a reverse proxy may publish this node under a path that the node does not see.
    private static Task RedirectToRoot(HttpContext context)
    {
        context.Response.Redirect(RelativeRootPath);
        return Task.CompletedTask;
    }
}

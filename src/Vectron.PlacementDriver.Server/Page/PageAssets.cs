using System.IO.Compression;
using System.Reflection;
using System.Security.Cryptography;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>
/// The static files of the web page. They are embedded in the program: nothing is loaded from elsewhere at run time.
/// </summary>
internal sealed class PageAssets
{
    /// <summary>The file name of the start page.</summary>
    public const string IndexFileName = "index.html";

    private const string ResourcePrefix = "page/";

    // Allows content from this node only, and forbids framing.
    private const string ContentSecurityPolicy =
        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self' data:; " +
        "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private readonly Dictionary<string, PageAsset> files;

    public PageAssets()
    {
        var assembly = typeof(PageAssets).Assembly;
        files = assembly.GetManifestResourceNames()
            .Where(name => name.StartsWith(ResourcePrefix, StringComparison.Ordinal))
            .ToDictionary(name => name[ResourcePrefix.Length..].Replace('\\', '/'), name => Load(assembly, name), StringComparer.Ordinal);
    }

    /// <summary>The names of the files.</summary>
    public IReadOnlyCollection<string> Names => files.Keys;

    /// <summary>Writes a file to the response.</summary>
    public Task ServeAsync(HttpContext context, string name)
    {
        if (!files.TryGetValue(name, out var file))
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return Task.CompletedTask;
        }

        var headers = context.Response.Headers;
        headers.ContentSecurityPolicy = ContentSecurityPolicy;
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "no-referrer";
        headers.CacheControl = "no-cache";
        headers.ETag = file.ETag;
        headers.Vary = "Accept-Encoding";
        if (context.Request.Headers.IfNoneMatch.Contains(file.ETag))
        {
            context.Response.StatusCode = StatusCodes.Status304NotModified;
            return Task.CompletedTask;
        }

        var acceptsGzip = context.Request.Headers.AcceptEncoding.ToString().Contains("gzip", StringComparison.OrdinalIgnoreCase);
        headers.ContentEncoding = acceptsGzip ? "gzip" : default;
        context.Response.ContentType = file.ContentType;
        var content = acceptsGzip ? file.GzipContent : file.Content;
        context.Response.ContentLength = content.Length;
        return context.Response.Body.WriteAsync(content, context.RequestAborted).AsTask();
    }

    private static PageAsset Load(Assembly assembly, string name)
    {
        using var resource = assembly.GetManifestResourceStream(name)!;
        using var uncompressed = new MemoryStream();
        resource.CopyTo(uncompressed);
        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.SmallestSize, leaveOpen: true))
        {
            gzip.Write(uncompressed.GetBuffer().AsSpan(0, (int)uncompressed.Length));
        }

        var bytes = uncompressed.ToArray();
        return new PageAsset(GetContentType(name), bytes, compressed.ToArray(), $"\"{Convert.ToHexStringLower(SHA256.HashData(bytes))[..16]}\"");
    }

    private static string GetContentType(string name) => Path.GetExtension(name) switch
    {
        ".html" => "text/html; charset=utf-8",
        ".js" => "text/javascript; charset=utf-8",
        ".css" => "text/css; charset=utf-8",
        ".svg" => "image/svg+xml",
        _ => "text/plain; charset=utf-8",
    };
}

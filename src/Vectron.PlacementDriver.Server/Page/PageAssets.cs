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
    private const int ETagDigits = 16;

    // Allows content from this node only, and forbids framing.
    private const string ContentSecurityPolicy =
        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self' data:; " +
        "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private readonly Dictionary<string, PageAsset> files = new(StringComparer.Ordinal);

    public PageAssets()
    {
        var assembly = typeof(PageAssets).Assembly;
        foreach (var resourceName in assembly.GetManifestResourceNames())
        {
            if (resourceName.StartsWith(ResourcePrefix, StringComparison.Ordinal))
            {
                var fileName = resourceName[ResourcePrefix.Length..].Replace('\\', '/');
                files.Add(fileName, Load(assembly, resourceName));
            }
        }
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

        var content = file.Content;
        var acceptedEncodings = context.Request.Headers.AcceptEncoding.ToString();
        if (acceptedEncodings.Contains("gzip", StringComparison.OrdinalIgnoreCase))
        {
            headers.ContentEncoding = "gzip";
            content = file.GzipContent;
        }

        context.Response.ContentType = file.ContentType;
        context.Response.ContentLength = content.Length;
        return context.Response.Body.WriteAsync(content, context.RequestAborted).AsTask();
    }

    private static PageAsset Load(Assembly assembly, string name)
    {
        using var resource = assembly.GetManifestResourceStream(name)!;
        using var uncompressed = new MemoryStream();
        resource.CopyTo(uncompressed);
        var content = uncompressed.ToArray();
        var hash = Convert.ToHexStringLower(SHA256.HashData(content));
        return new PageAsset(GetContentType(name), content, Compress(content), ETag: $"\"{hash[..ETagDigits]}\"");
    }

    private static byte[] Compress(byte[] content)
    {
        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.SmallestSize, leaveOpen: true))
        {
            gzip.Write(content);
        }

        return compressed.ToArray();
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

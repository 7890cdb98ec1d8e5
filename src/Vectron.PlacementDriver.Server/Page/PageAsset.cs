namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A static file of the web page.</summary>
/// <param name="ContentType">The value of the Content-Type header.</param>
/// <param name="Content">The content.</param>
/// <param name="GzipContent">The content, compressed with gzip.</param>
/// <param name="ETag">The value of the ETag header, quotes included; it changes whenever the content changes.</param>
internal sealed record PageAsset(string ContentType, byte[] Content, byte[] GzipContent, string ETag);

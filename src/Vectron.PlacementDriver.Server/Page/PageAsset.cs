namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A file of the page.</summary>
/// <param name="ContentType">The value of the Content-Type header.</param>
/// <param name="Plain">The content.</param>
/// <param name="Compressed">The content, compressed with gzip.</param>
/// <param name="Tag">The value of the ETag header, quotes included; changes with the bytes.</param>
internal sealed record PageAsset(string ContentType, byte[] Plain, byte[] Compressed, string Tag);

namespace Vectron.PlacementDriver.Cli.Certificates;

/// <summary>Finds the certificates that <see cref="CertificateFile.FindAll"/> leaves out.</summary>
internal static class SkippedCertificates
{
    private const int MaxNamesPerFolder = 5;

    private static readonly EnumerationOptions Recursive = new()
    {
        RecurseSubdirectories = true,
        // Symbolic links can form a cycle.
        MaxRecursionDepth = 6,
        IgnoreInaccessible = false,
        AttributesToSkip = FileAttributes.None,
    };

    /// <summary>Returns a sentence for each subfolder with certificates, and each file of another type.</summary>
    public static IEnumerable<string> Describe(string directory)
    {
        var files = Directory.GetFiles(directory)
            .Where(HasOtherCertificateExtension)
            .Select(path => $"{path} was left out, because it is not a .pem or .crt file");

        // In a mounted Kubernetes Secret, the directory's own files are links into folders such as "..data".
        var folders = Directory.GetDirectories(directory)
            .Where(folder => !Path.GetFileName(folder).StartsWith("..", StringComparison.Ordinal))
            .Select(DescribeFolder)
            .OfType<string>();
        return files.Concat(folders).Order(StringComparer.Ordinal);
    }

    // Returns null if the folder holds no certificate.
    private static string? DescribeFolder(string folder)
    {
        try
        {
            var paths = Directory.EnumerateFiles(folder, "*", Recursive)
                .Where(path => CertificateFile.HasCertificateExtension(path) || HasOtherCertificateExtension(path))
                .Take(MaxNamesPerFolder + 1)
                .Order(StringComparer.Ordinal)
                .ToArray();
            var names = string.Join(", ", paths.Take(MaxNamesPerFolder));
            var more = paths.Length > MaxNamesPerFolder ? " and more" : "";
            return paths.Length > 0 ? $"a subfolder was left out, with {names}{more}" : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return $"the subfolder {folder} was left out, and may hold certificates: {failure.Message}";
        }
    }

    private static bool HasOtherCertificateExtension(string path) =>
        Path.GetExtension(path).ToUpperInvariant() is ".CER" or ".CERT" or ".DER" or ".P12" or ".PFX";
}

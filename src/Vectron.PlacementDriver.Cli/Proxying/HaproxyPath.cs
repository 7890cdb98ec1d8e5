using System.Text;

namespace Vectron.PlacementDriver.Cli.Proxying;

/// <summary>Writes a file's path as one word of HAProxy's configuration.</summary>
/// <remarks>The rules are in section 2.2 of HAProxy's configuration manual, "Quoting and escaping".</remarks>
internal static class HaproxyPath
{
    /// <summary>Returns the word that HAProxy reads as exactly this path. It is printable ASCII.</summary>
    public static string Quote(string path)
    {
        // To HAProxy, a name such as "@system-ca" is not a file.
        var file = path.StartsWith('@') ? $"./{path}" : path;
        if (file.All(IsOrdinary))
        {
            return file;
        }

        return $"\"{string.Concat(Encoding.UTF8.GetBytes(file).Select(Escape))}\"";
    }

    private static bool IsOrdinary(char character) =>
        char.IsAsciiLetterOrDigit(character) || character is '/' or '.' or '-' or '_';

    private static string Escape(byte value) => (char)value switch
    {
        '"' or '\\' or '$' => $"\\{(char)value}",
        >= ' ' and <= '~' => $"{(char)value}",
        _ => $"\\x{value:x2}",
    };
}

using System.Text;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>Parses the text of an appsettings.json.</summary>
internal static class SettingsJson
{
    public static IConfigurationRoot Parse(string json)
    {
        using var stream = new MemoryStream(Encoding.UTF8.GetBytes(json));
        return new ConfigurationBuilder().AddJsonStream(stream).Build();
    }
}

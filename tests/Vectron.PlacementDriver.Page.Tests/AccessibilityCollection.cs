namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>
/// The accessibility tests take as long as all other page tests together, so they run in parallel in their own browser.
/// </summary>
[CollectionDefinition(Name)]
public sealed class AccessibilityCollection : ICollectionFixture<Browser>
{
    public const string Name = "browser with axe";
}

namespace Vectron.PlacementDriver.Page.Tests;

/// <summary>
/// The accessibility tests take as long as all other page tests together. They get their own browser, so that they can
/// run in parallel with the other tests.
/// </summary>
[CollectionDefinition(Name)]
public sealed class AccessibilityCollection : ICollectionFixture<Browser>
{
    // "axe" is the accessibility checker that the tests use.
    public const string Name = "browser with axe";
}

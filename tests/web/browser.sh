# Installs what browser.mjs needs, and exports where it is. Ends the script with 77 if npm's
# registry can't be reached.
scripts/setup browser
CHROMIUM=$(command -v chromium-headless-shell) # the whole browser costs a third more
export CHROMIUM PACKAGES
PACKAGES=$(scripts/from-npm playwright-core@1 axe-core@4) || exit
